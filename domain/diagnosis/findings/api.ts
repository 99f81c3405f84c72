import { isReached } from '../../cluster/kubelet/classification/classify.ts';
import { isTokenExpired } from '../../cluster/own-token.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { isApiServerStarting } from '../../cluster/starting.ts';
import { checkSigner } from '../../run/preflight/masters.ts';
import { type FindingDefinition, startupSeverity } from '../definition.ts';
import { apiServerFacts, unhealthy } from '../health.ts';
import { etcdOutages, kubeletOutages, restarts } from '../possible-causes.ts';

/** Findings about the API, the API servers and the certificate signer. */
export const apiFindings = {
  ApiServerUnhealthy: {
    headline: ['the API server on NODE is not ready', 'the API server on NODE is not responding yet'],
    causedBy: [
      ...etcdOutages,
      ...restarts,
      'EtcdMemberAddressChanged',
      'EtcdMemberDataLost',
      'EtcdMemberDataCorrupt',
      'EtcdMemberCertificateBroken',
      ...kubeletOutages,
      'ContainerRuntimeHung',
      'NodeNotReady',
    ],
    find: unhealthy('apiServer', 'the API server', (master, context) =>
      isApiServerStarting(master, context.observation) ? startupSeverity(context) : 'critical',
    ),
  },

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

  ApiUnreachable: {
    headline: 'the control plane is unreachable',
    causedBy: [...etcdOutages, 'ClusterUnreachable'],
    find: ({ observation: { api, at, cluster, masters, ownToken } }) => {
      // An API that responds but rejects the expired token is reported as OwnTokenEnding.
      const isRefused =
        !api.known && api.cause === 'ApiForbidden' && ownToken && isTokenExpired(ownToken, at);
      if (api.known || isRefused) return undefined;
      return {
        severity: 'critical',
        sentence: `The API of ${cluster} is unreachable, both at its endpoint and through the masters: ${api.why}`,
        evidence: [factOf(api, 'API', () => ''), ...apiServerFacts(masters)],
      };
    },
  },

  ApiEndpointDown: {
    headline: 'the API endpoint is down, but the masters respond',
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

  /** No kubelet has a fault of its own, so a shared dependency has failed. */
  NodesLostTogether: {
    headline: 'all masters stopped reporting at the same time',
    causedBy: [...etcdOutages, 'EtcdOutOfSpace', 'WritesRefused', 'ApiEndpointDown'],
    find: ({ masters }) => {
      const times = masters.map(({ master, kubelet }) => {
        const node = valueOf(master.node);
        const isExplained = kubelet.standing !== 'ailing' || kubelet.fault !== undefined;
        return node?.ready !== 'Unknown' || isExplained ? Number.NaN : Date.parse(node.readySince ?? '');
      });
      // Kubelets renew their Leases up to 10 s apart.
      if (times.length < 2 || !(Math.max(...times) - Math.min(...times) <= 30_000)) return undefined;
      return {
        severity: 'critical',
        sentence: `no master has reported since ${new Date(Math.min(...times)).toISOString()}. All stopped within seconds of each other, so the API or etcd has failed, not the kubelets`,
        evidence: masters.map(({ master: { name, node } }) =>
          factOf(node, `Node ${name}`, ({ ready, readySince }) => `Ready=${ready} since ${readySince}`),
        ),
      };
    },
  },

  SignerDown: {
    headline: ['the certificate signer is down', 'the certificate signer may be down'],
    causedBy: [...etcdOutages, 'EtcdOutOfSpace', 'WritesRefused'],
    find: ({ observation }) => {
      // An unreachable API is a separate finding. A must-gather does not include the Lease.
      const canCheck =
        observation.api.known && (observation.signer.known || observation.origin === undefined);
      const failure = canCheck ? checkSigner({ observation }) : undefined;
      if (!failure) return undefined;
      const { because: sentence, evidence } = failure;
      return { severity: observation.signer.known ? 'critical' : 'warning', sentence, evidence };
    },
  },
} satisfies Record<string, FindingDefinition>;
