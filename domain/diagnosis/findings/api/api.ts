import type { MasterObservation } from '../../../cluster/observation.ts';
import { isExpiringSoon, isTokenExpired } from '../../../cluster/own-token.ts';
import { type Evidence, factOf, isUnauthorized, type Reading, valueOf } from '../../../cluster/reading.ts';
import { isApiServerStarting } from '../../../cluster/starting.ts';
import { commandsFor, loggedRecently, ownErrorsOf } from '../../causes/own-errors.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type Occurrence,
  onEachMaster,
  startupSeverity,
} from '../../definition.ts';
import { apiServerFacts, unhealthy } from '../../overview/health.ts';
import { failedContainerOf, isCrashLooping, mainContainerOf, secondsSince } from '../../programs.ts';
import { isKubeletCrashLooping } from '../node/units.ts';

/** Findings about the API and the API servers. */
export const apiFindings = {
  ApiServerUnhealthy: {
    headline: ['the API server on NODE is not ready', 'the API server on NODE is not responding yet'],
    breaks: 'API server',
    symptomOf: 'API server',
    program: 'kube-apiserver',
    find: unhealthy('apiServer', 'the API server', (master, context) =>
      isRestarting(master, context) ? startupSeverity(context) : 'critical',
    ),
  },

  /** `/readyz` can pass while requests fail, because it is exempt from authentication and API Priority and Fairness. */
  ApiRequestsFailing: {
    headline: 'the API server on NODE is ready, but fails requests',
    breaks: 'API writes',
    symptomOf: 'etcd',
    program: 'kube-apiserver',
    find: (context) => [...failedLocalReads(context), ...rejectedReads(context)],
  },

  ApiUnreachable: {
    headline: 'the control plane is unreachable',
    breaks: 'API',
    symptomOf: 'API',
    find: ({ observation: { api, at, cluster, masters, ownToken } }) => {
      // An API that responds but rejects the expired token is reported as OwnTokenEnding.
      const isRefused =
        !api.known && api.cause === 'ApiForbidden' && ownToken && isTokenExpired(ownToken, at);
      if (api.known || isRefused) return undefined;
      if (isUnauthorized(api))
        return {
          severity: 'critical',
          headline: "the API rejects cpr's credential",
          sentence: `The API of ${cluster} responds, but does not authenticate cpr: ${api.why}`,
          evidence: [factOf(api, 'API', () => '')],
          errors: authenticationErrors(masters),
          failedOn: withEmptyEtcd(masters),
        };
      return {
        severity: 'critical',
        sentence: `The API of ${cluster} is unreachable, both at its endpoint and through the masters: ${api.why}`,
        evidence: [factOf(api, 'API', () => ''), ...apiServerFacts(masters)],
        ...(!masters.some(({ apiServer }) => valueOf(apiServer)?.healthy) && {
          failedOn: { nodes: masters.map(({ name }) => name), needed: 1 },
        }),
      };
    },
  },

  NodesLostTogether: {
    headline: 'all masters stopped reporting at the same time',
    breaks: 'API writes',
    symptomOf: 'API writes',
    find: ({ masters, observation }) => {
      const times = masters.map((observed) => {
        const { master, kubelet } = observed;
        const node = valueOf(master.node);
        const isExplained =
          kubelet.standing !== 'ailing' || kubelet.fault !== undefined || isKubeletCrashLooping(observed);
        return node?.ready !== 'Unknown' || isExplained ? Number.NaN : Date.parse(node.readySince ?? '');
      });
      // Kubelets renew their Leases up to 10 s apart.
      if (times.length < 2 || !(Math.max(...times) - Math.min(...times) <= 30_000)) return undefined;
      return {
        severity: 'critical',
        sentence: `no master has reported since ${new Date(Math.min(...times)).toISOString()}. All stopped within seconds of each other, which points to something that they share, such as the API, etcd or a credential`,
        errors: ownErrorsOf(masters[0]!.master, 'kubelet', observation),
        commands: commandsFor(masters[0]!.master, 'kubelet'),
        commandsOn: masters[0]!.master.name,
        evidence: masters.map(({ master: { name, node } }) =>
          factOf(node, `Node ${name}`, ({ ready, readySince }) => `Ready=${ready} since ${readySince}`),
        ),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** Current or upcoming problems with cpr's own access. These are not cluster faults. */
export const permissionFindings = {
  OwnTokenEnding: {
    headline: "cpr's token is not being renewed",
    find: ({ observation: { ownToken, at, cluster } }) => {
      if (!ownToken || !isExpiringSoon(ownToken, at)) return undefined;
      const { account, from, until } = ownToken;
      const hours = Math.floor((Date.parse(until) - Date.parse(at)) / 3_600_000);
      const left = hours >= 48 ? `${Math.floor(hours / 24)} days` : `${hours} hours`;
      const what = isTokenExpired(ownToken, at)
        ? 'has expired, so cpr can inspect the masters only over SSH'
        : `expires in ${left}, and the worker is not renewing it`;
      return {
        severity: 'warning',
        sentence: `the API token that cpr uses for ${cluster} ${what}: run \`cpr setup ${cluster}\` again`,
        evidence: [{ fact: `token of ${account}: valid from ${from} to ${until}`, source: 'kubeconfig' }],
      };
    },
  },

  RightsMissing: {
    headline: 'cpr is missing read permissions',
    find: ({ observation }) => {
      const { version, pools, hosts, clusterOperators } = observation.platform;
      const platformReadings = [version, pools, hosts, clusterOperators];
      const { scheduler, unavailableApis, events } = observation.functions ?? {};
      const healthReadings = [
        scheduler,
        unavailableApis,
        events,
        ...observation.masters.map(({ podLogs }) => podLogs),
      ];
      const files = [
        ...(isForbidden(observation.workers) ? ['10-observe.yaml'] : []),
        ...(healthReadings.some(isForbidden) ? ['11-observe-health.yaml'] : []),
        ...(platformReadings.some(isForbidden) ? ['15-observe-platform.yaml'] : []),
      ];
      // If the API is unreachable, reads fail regardless of RBAC.
      if (files.length === 0 || !observation.api.known) return undefined;
      const evidence = [observation.workers, ...healthReadings, ...platformReadings].flatMap((reading) =>
        isForbidden(reading) ? [{ fact: reading.why, source: reading.source }] : [],
      );
      const { cluster } = observation;
      const sentence = `the RBAC roles for cpr in ${cluster} lack some read permissions (${files.join(', ')}): run \`cpr setup ${cluster}\` again`;
      return { severity: 'info', sentence, evidence };
    },
  },
} satisfies Record<string, FindingDefinition>;

/**
 * A recent change in the pod's status does not always mean a restart. The status also changes when an API server that
 * has run for days loses etcd.
 */
function isRestarting(master: MasterObservation, { observation }: DiagnosisContext): boolean {
  const hasLostEtcd =
    secondsSince(mainContainerOf(master, 'kube-apiserver')?.startedAt, master) > 60 &&
    valueOf(master.host)?.failingReadyChecks.some((name) => name.startsWith('etcd'));
  return (
    !hasLostEtcd &&
    isApiServerStarting(master, observation) &&
    !isCrashLooping(failedContainerOf(master, 'kube-apiserver'))
  );
}

const failedLocalReads = onEachMaster(({ master, kubelet }, { observation }) => {
  const read = valueOf(master.host)?.localRead;
  const hasCredentialFault = kubelet.standing === 'lost' || kubelet.standing === 'latent';
  if (!read || read.healthy || hasCredentialFault || !valueOf(master.apiServer)?.healthy) return undefined;
  return {
    severity: 'critical',
    sentence: `the API server on ${master.name} passes /readyz, but a request with the kubelet's certificate fails`,
    evidence: [],
    errors: [
      { fact: `GET nodes/${master.name}: ${read.detail}`, source: master.host?.source ?? '' },
      ...ownErrorsOf(master, 'kube-apiserver', observation),
    ],
  };
});

/**
 * The load balancer spreads cpr's requests over the API servers. If only some requests fail with 401 Unauthorized, the
 * API servers disagree about cpr's credential.
 */
function rejectedReads({ observation }: DiagnosisContext): Occurrence[] {
  const { api, masters, signer, workers, waitingRequests, platform, functions } = observation;
  const ofMasters = masters.flatMap(({ node, mirrorPods, podLogs }) => [node, mirrorPods, podLogs]);
  const readings = [
    signer,
    workers,
    waitingRequests,
    ...ofMasters,
    ...Object.values(platform),
    ...Object.values(functions ?? {}),
  ];
  const rejected = readings.filter(isUnauthorized);
  if (!api.known || rejected.length === 0) return [];
  return [
    {
      severity: 'critical',
      headline: 'some API servers reject a credential that others accept',
      sentence:
        "the API accepted cpr's credential for some requests, and rejected it for others with 401 Unauthorized",
      evidence: rejected.slice(0, 5).map(({ why, source }) => ({ fact: why, source })),
      errors: authenticationErrors(masters),
      failedOn: withEmptyEtcd(masters),
      commands: commandsFor(undefined, 'kube-apiserver'),
    },
  ];
}

/** An API server that uses an empty etcd does not know cpr's service account. */
function withEmptyEtcd(masters: MasterObservation[]): NonNullable<Occurrence['failedOn']> {
  return { nodes: masters.filter(({ member }) => member?.isEmpty).map(({ name }) => name), needed: 1 };
}

function authenticationErrors(masters: MasterObservation[]): Evidence[] {
  return masters.flatMap((master) => loggedRecently(master, /Unable to authenticate the request/));
}

function isForbidden(reading: Reading<unknown> | undefined): reading is Reading<unknown> & { known: false } {
  return (
    reading !== undefined && !reading.known && reading.cause === 'ApiForbidden' && !isUnauthorized(reading)
  );
}
