import { isSupportedSize, quorumOf } from '../../../cluster/topology.ts';
import { listOf } from '../../../text.ts';
import { type Inspection, ownDirectory, reachedIn } from '../inspection.ts';
import { sourceText } from '../plan/text.ts';
import { restoreOn } from '../platforms.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import type { SizedSource } from '../sources.ts';

/** Checks that the inventory lists every member. One that it omits is not fenced, and may be part of a second cluster. */

export function checkTopology(inspection: Inspection): QuorumPreflightFailure | undefined {
  const { length } = inspection.masters;
  if (!isSupportedSize(length))
    return [
      'TopologyNotSupported',
      `a quorum restore requires one, three or five masters, but the inventory has ${length}`,
    ];
  const obstacle = restoreOn(inspection).joinObstacle(reachedIn(inspection));
  return obstacle ? ['TopologyNotSupported', obstacle] : checkUnlistedMembers(inspection);
}

export function checkUnlistedMembers(inspection: Inspection): QuorumPreflightFailure | undefined {
  if (restoreOn(inspection).mayHaveExtraMember(inspection)) return undefined;
  const masters = reachedIn(inspection);
  const running = masters.flatMap(({ otherPeers = [] }) => otherPeers).filter(({ port }) => port === 'open');
  if (running.length > 0)
    return [
      'MembersNotInInventory',
      `etcd is running at ${listOf([...new Set(running.map(({ host }) => host))])}, where it cannot be fenced`,
    ];
  return masters
    .map((master) =>
      checkMemberCount(inspection, `the data on ${master.name}`, ownDirectory(master)?.database?.members),
    )
    .find(Boolean);
}

/** If no master can read its own data, only the source shows how large the cluster is. */
export function checkSourceMembers(
  inspection: Inspection,
  source: SizedSource,
): QuorumPreflightFailure | undefined {
  const masters = reachedIn(inspection);
  if (
    restoreOn(inspection).mayHaveExtraMember(inspection) ||
    masters.some((master) => ownDirectory(master)?.database)
  )
    return undefined;
  const { snapshots = [], directories = [] } = masters.find(({ name }) => name === source.node) ?? {};
  const members =
    snapshots.find(({ path }) => path === source.path)?.hosts ??
    directories.find(({ path }) => path === source.path)?.database?.members;
  return checkMemberCount(inspection, sourceText(source), members);
}

function checkMemberCount(
  { masters }: Inspection,
  what: string,
  members: unknown[] = [],
): QuorumPreflightFailure | undefined {
  // Members of masters that are long gone are harmless if they cannot form a quorum.
  if (members.length - masters.length < quorumOf(members.length)) return undefined;
  return [
    'MembersNotInInventory',
    `${what} lists ${members.length} members, but the inventory has only ${listOf(masters.map(({ name }) => name))}`,
  ];
}
