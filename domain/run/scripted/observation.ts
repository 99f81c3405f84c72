import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { known, unknown, valueOf } from '../../cluster/reading.ts';

/** The options of `observeControlPlane` for a runbook that repairs an outage. */
export const outageReads = { withHosts: true, withFunctions: true, withDifferences: true } as const;

/** A custom runbook may use any field of the published types, so it gets everything that can be read. */
export const customReads = { ...outageReads, withDetails: true } as const;

/** Fills the fields that only a must-gather sets, from their equivalents in a live cluster. */
export function withGatheredFields(observation: Observation): Observation {
  const { masters, functions } = observation;
  const hosts = masters.flatMap(({ host }) => host ?? []);
  const certificates =
    hosts.find((host) => !host.known) ??
    known(
      hosts.flatMap((host) => valueOf(host)?.certificates ?? []),
      'the masters',
    );
  const alerts = unknown("cpr does not query the cluster's Prometheus; use a script condition", 'cpr');
  return {
    ...observation,
    masters: masters.map(withNodeConditions),
    ...(functions && { functions: { certificates, alerts, ...functions } }),
  };
}

function withNodeConditions(master: MasterObservation): MasterObservation {
  const { node } = master;
  if (!node.known) return master;
  const host = valueOf(master.host);
  const { leaseRenewedAt } = node.value;
  const value = {
    ...(leaseRenewedAt !== undefined && { heartbeatAt: leaseRenewedAt }),
    ...(host && !host.hasUnknownPressure && { pressure: host.pressure }),
    ...node.value,
  };
  return { ...master, node: { ...node, value } };
}
