import { isReached } from '../../cluster/kubelet/classification/classify.ts';
import { isLeaseFresh } from '../../cluster/kubelet/identity.ts';
import { observedOnApiClock } from '../../cluster/kubelet/kubelet-csrs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, factOf, valueOf } from '../../cluster/reading.ts';
import { type FindingDefinition, onEachMaster } from '../definition.ts';
import { apiServerFacts } from '../health.ts';
import { impactSummary } from '../impact.ts';
import { connectionFact, failedConnections } from './connections.ts';

/** Findings about what cannot be reached: the whole cluster, a master, or the API endpoint. */
export const reachabilityFindings = {
  /** The worker cannot determine whether anything is wrong inside the cluster. */
  ClusterUnreachable: {
    headline: 'the entire cluster is unreachable',
    find: ({ observation: { api, cluster, masters, origin } }) => {
      if (api.known || origin === 'must-gather' || masters.length === 0 || masters.some(isReached))
        return undefined;
      return {
        severity: 'critical',
        sentence: `The API of ${cluster} and all of its masters are unreachable: the network from the cpr worker is down, the masters are powered off, or their addresses differ from the inventory`,
        evidence: [
          factOf(api, 'API', () => ''),
          ...masters.map(({ name, address, kubelet }) => factOf(kubelet, `${name} at ${address}`, () => '')),
        ],
      };
    },
  },

  NodeUnreachable: {
    headline: ['NODE is down or unreachable', 'NODE cannot be inspected over SSH'],
    causedBy: ['ClusterUnreachable', 'MastersMoved', 'EtcdMemberAddressChanged', 'MasterUpdating'],
    find: onEachMaster(({ master, kubelet: { sentence, evidence } }, { observation }) => {
      // A must-gather never includes a node inspection.
      if (master.kubelet.known || observation.origin === 'must-gather') return undefined;
      const sshError = { fact: master.kubelet.why, source: master.kubelet.source };
      const errors = failuresFromPeers(master, observation);
      if (valueOf(master.node)?.ready === 'True' && !isLeaseStale(master, observation) && errors.length === 0)
        return { severity: 'warning', sentence, evidence, errors: [sshError] };
      const headline = `${master.name} is not Ready and cannot be inspected`;
      return {
        severity: 'critical',
        ...(isReached(master) ? { headline } : {}),
        sentence:
          errors.length === 0 ? sentence : `${sentence}, and the other masters cannot reach it either`,
        evidence,
        errors: [sshError, ...errors],
        ...impactSummary(master, observation),
      };
    }),
  },

  ApiEndpointDown: {
    headline: 'the API endpoint is down, but the masters respond',
    causedBy: ['ControlPlaneCertificatesExpired'],
    find: ({ observation: { api, cluster, masters } }) => {
      if (!api.known || api.value.through === undefined) return undefined;
      const { server, through } = api.value;
      return {
        severity: 'critical',
        sentence: `The API endpoint of ${cluster} is unreachable, but the API server on ${through.master} responds and was used for this diagnosis`,
        evidence: [{ fact: `${server}: ${through.because}`, source: api.source }, ...apiServerFacts(masters)],
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** A Node stays Ready for 40 s after its machine dies, but its peers notice at once. */
function failuresFromPeers({ name }: MasterObservation, { masters }: Observation): Evidence[] {
  const probes = masters
    .flatMap(({ host }) => valueOf(host)?.connections ?? [])
    .filter(({ to }) => to === name);
  if (!probes.every(({ failure }) => failure)) return [];
  return failedConnections(masters)
    .filter(({ to, port }) => to === name && port === 10250)
    .map(connectionFact);
}

/** A Node can stay Ready briefly after its Lease expires. */
function isLeaseStale({ node }: MasterObservation, observation: Observation): boolean {
  const renewedAt = valueOf(node)?.leaseRenewedAt;
  if (renewedAt === undefined) return false;
  return !isLeaseFresh(renewedAt, new Date(observedOnApiClock(observation)).toISOString());
}
