import { components } from '../../../../domain/cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../../../domain/cluster/observation.ts';
import { valueOf } from '../../../../domain/cluster/reading.ts';
import { withOperatorState } from '../../../../domain/diagnosis/differences/operator-state.ts';
import { mastersToCompare } from '../../../../domain/diagnosis/differences/suspects.ts';
import { respondsLocally } from '../../../../domain/diagnosis/programs.ts';
import { causesIn } from '../../../../domain/diagnosis/repairs/causes.ts';
import { hasOwnFiles, onPlatform } from '../../../../domain/platform/index.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { linesOf, requireValue } from '../../../connections/node/script-values.ts';
import type { NodeTransport } from '../../../connections/node/transport.ts';
import { readingOf } from '../../control-plane/readings.ts';
import { parseLogLine } from '../../logs/log-line.ts';
import { compareMaster, type CompareOptions } from './compare-master.ts';
import { keepComparison } from './recent-comparisons.ts';

/**
 * Adds the differences of each master whose configuration may explain a fault. If there is no such master, nothing is
 * read.
 */
export async function compareMasters(
  observation: Observation,
  transport: NodeTransport,
  signal: AbortSignal,
): Promise<Observation> {
  const causes = causesIn(observation);
  const failing = mastersToCompare(observation, causes);
  if (failing.length === 0) return observation;
  const compare = async (master: MasterObservation) => {
    if (!failing.includes(master)) return master;
    const compared = compareMaster({ transport, signal, ...roleOf(master, observation) });
    const differences = compared.then((result) => {
      if (!hasOwnFiles(observation)) return withOperatorState(result.differences, master, observation);
      keepComparison(observation.cluster, master.name, result);
      return result.differences;
    });
    const isDamaged = causes.some(
      ({ node, misconfiguration }) => node === master.name && misconfiguration?.kind === 'storage-damaged',
    );
    return {
      ...master,
      differences: await readingOf(differences, `ssh ${master.name}: ${scriptFor(observation)}`),
      ...(isDamaged && { unavailableImages: await checkImages(master.name, transport, signal) }),
    };
  };
  return { ...observation, masters: await Promise.all(observation.masters.map(compare)) };
}

function scriptFor(observation: Observation): string {
  return hasOwnFiles(observation) ? 'read-settings.sh' : 'read-managed-files.sh';
}

function checkImages(node: string, transport: NodeTransport, signal: AbortSignal) {
  const call = { node, runId: 'observe', signal, timeoutMs: 60_000, args: [node, 'inspect'] };
  const images = transport.run({ ...call, script: 'check-images.sh' }).then((values) =>
    linesOf(requireValue(values, 'unavailable')).map((line) => {
      const [image = '', ...words] = line.split(' ');
      return { image: verbatim(image, 300), error: redact(parseLogLine(words.join(' ')).message, 300) };
    }),
  );
  return readingOf(images, `ssh ${node}: check-images.sh`);
}

export type Role = Omit<CompareOptions, 'transport' | 'signal'>;

/** Takes the first healthy master in the inventory, so that repeated comparisons agree. */
export function roleOf(master: Role['master'], observation: Observation): Role {
  const { masters } = observation;
  const blocker = valueOf(masters.find(({ name }) => name === master.name)?.kubelet)?.blocker?.name;
  const healthy = masters.find(
    (one) =>
      one.name !== master.name &&
      components.every((name) => respondsLocally(one, name)) &&
      valueOf(one.node)?.ready === 'True',
  );
  return { master, healthy, hasOtherMasters: masters.length > 1, blocker, ...onPlatform(observation) };
}
