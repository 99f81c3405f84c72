import { components } from '../../../../domain/cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../../../domain/cluster/observation.ts';
import { valueOf } from '../../../../domain/cluster/reading.ts';
import { mastersToCompare } from '../../../../domain/diagnosis/differences/suspects.ts';
import { respondsLocally } from '../../../../domain/diagnosis/programs.ts';
import { causesIn } from '../../../../domain/diagnosis/repairs/causes.ts';
import type { NodeTransport } from '../../../connections/node/transport.ts';
import { readingOf } from '../../control-plane/readings.ts';
import { compareMaster, type CompareOptions } from './compare-master.ts';

/**
 * Adds the differences of each master whose configuration may explain a fault. If there is no such master, nothing is
 * read.
 */
export async function compareMasters(
  observation: Observation,
  transport: NodeTransport,
  signal: AbortSignal,
): Promise<Observation> {
  const failing = mastersToCompare(observation, causesIn(observation));
  if (failing.length === 0) return observation;
  const compare = async (master: MasterObservation) => {
    if (!failing.includes(master)) return master;
    const compared = compareMaster({ transport, signal, ...roleOf(master, observation) });
    const differences = compared.then((result) => result.differences);
    return { ...master, differences: await readingOf(differences, `ssh ${master.name}: read-settings.sh`) };
  };
  return { ...observation, masters: await Promise.all(observation.masters.map(compare)) };
}

export type Role = Omit<CompareOptions, 'transport' | 'signal'>;

/** Takes the first healthy master in the inventory, so that repeated comparisons agree. */
export function roleOf(master: Role['master'], { masters }: Observation): Role {
  const healthy = masters.find(
    (one) =>
      one.name !== master.name &&
      components.every((name) => respondsLocally(one, name)) &&
      valueOf(one.node)?.ready === 'True',
  );
  return { master, healthy, hasOtherMasters: masters.length > 1 };
}
