import { type Check, good, warning } from '../../domain/check.ts';
import {
  etcdImageAdvice,
  layoutProblem,
  restoreToolProblem,
  testedEtcdVersions,
  untestedEtcdVersion,
} from '../../domain/cluster/etcd/support.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import { listOf } from '../../domain/text.ts';
import { type MemberObservation, observeMember } from '../etcd/observe/observe-member.ts';
import type { NodeAccess } from '../etcd/run-script.ts';

type Problem = [sentence: string, remedy: string];

/** Checks what backups and a restore need on these masters. `sizes`: of the databases of the members that respond. */
export async function checkEtcd(
  access: NodeAccess,
  nodes: string[],
): Promise<{ checks: Check[]; sizes: number[] }> {
  const members = await Promise.all(
    nodes.map(async (node) => ({ node, seen: await observeMember(access, node, true) })),
  );
  const statuses = members.flatMap(({ seen }) => valueOf(seen.view.status) ?? []);
  const checks = members.flatMap(({ node, seen }) => {
    const problem = problemOf(seen);
    return problem ? warning(`restore/${node}`, `${node}: ${problem[0]}`, problem[1]) : [];
  });
  const versions = listOf([...new Set(statuses.map(({ version }) => version))]);
  if (checks.length === 0 && nodes.length > 0)
    checks.push(good('restore', `etcd ${versions}: the tools and data directories allow a restore`));
  return { checks, sizes: statuses.map(({ dbSizeBytes }) => dbSizeBytes) };
}

function problemOf({ host, view: { status } }: MemberObservation): Problem | undefined {
  if (!host.known) return notChecked(host.why);
  const { data, image } = host.value;
  const layout = layoutProblem(data);
  if (layout) return [layout, 'Until this is corrected, its member cannot be replaced or restored.'];
  const tool = restoreToolProblem(image);
  if (tool) return [`no restore is possible: ${tool}`, etcdImageAdvice];
  if (!status.known) return notChecked(status.why);
  if (image && !image.programs) return notChecked(`the programs in ${image.name} could not be listed`);
  const untested = untestedEtcdVersion(status.value.version);
  if (untested === undefined) return undefined;
  return [
    `cpr is tested with etcd ${listOf(testedEtcdVersions)}, not ${untested}`,
    'A quorum restore will not choose the newest data for you: see `cpr explain DataNotComparable`.',
  ];
}

function notChecked(why: string): Problem {
  return [
    `the requirements of a restore were not checked: ${why}`,
    'Run `cpr diagnose` to check etcd there.',
  ];
}
