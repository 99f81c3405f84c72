import { addressAdvice, lostAddresses } from '../../cluster/host/address-change.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import { replaceCommand } from '../../run/choices/replace.ts';
import { listOf } from '../../text.ts';
import type { Occurrence } from '../definition.ts';
import { configurationOf } from './units.ts';

/** Whether the machine was reset: it has no control plane manifest, no kubelet credential and no etcd data. */
export function isReset(master: MasterObservation): boolean {
  const { hasState, manifests = [] } = configurationOf(master) ?? {};
  return hasState === false && !manifests.some(({ component, error }) => component ?? error);
}

/** The next step for a master that may never come back. */
export function adviceOnLoss(node: string, observation: Observation, condition: string): string {
  const { cluster, masters } = observation;
  const isRunning = (master: MasterObservation) =>
    master.name !== node && master.kubelet.known && !isReset(master);
  if (!masters.some(isRunning)) return `${condition}: ${platformOf(observation).advice.afterTotalLoss}`;
  if (masters.some(({ etcd }) => valueOf(etcd)?.healthy))
    return `${condition}, replace it: \`${replaceCommand(cluster, node)}\`.`;
  const lost = masters.flatMap((master) => (isRunning(master) ? [] : master.name));
  return `${condition}, restore etcd first: \`cpr recover ${cluster} --off ${lost.join(',')}\`.`;
}

/** Compares the addresses in etcd's manifest with those of the machine's interfaces. */
export function explainAddressChange(
  master: MasterObservation,
  { masters }: Observation,
): Omit<Occurrence, 'severity'> | undefined {
  const [change, ...more] = lostAddresses(master);
  if (!change) return undefined;
  const { file, from, candidates } = change;
  const { addresses = [] } = configurationOf(master)!;
  const [to] = candidates.length === 1 && more.length === 0 ? candidates : [];
  const isOnlyOne = masters.every((other) => other === master || lostAddresses(other).length === 0);
  const found = {
    ...(to && { misconfiguration: { kind: 'address-changed', file, from, to } as const }),
    sentence: `the address of ${master.name} changed: it has ${listOf(candidates) || describeMissingAddress(master)}, but ${file} still uses ${from}, so etcd cannot start`,
    evidence: evidenceFrom(master.host?.source ?? '', [
      `addresses of ${master.name}: ${addresses.join(', ')}`,
    ]),
  };
  if (to && isOnlyOne) return { ...found, remedy: { runbook: 'AddressChange', target: master.name } };
  return {
    ...found,
    fix: isOnlyOne ? addressAdvice.ambiguous : addressAdvice.several,
    commands: ['ip -brief address'],
    commandsOn: master.name,
  };
}

function describeMissingAddress(master: MasterObservation): string {
  const { idleInterfaces = [] } = configurationOf(master)!;
  return idleInterfaces.length > 0 ? `no address on ${listOf(idleInterfaces)}` : 'no usable address';
}
