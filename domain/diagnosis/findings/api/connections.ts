import { isAboutConnection } from '../../../cluster/host/error-classes.ts';
import type { Connection } from '../../../cluster/host/host.ts';
import type { Program } from '../../../cluster/host/programs.ts';
import { isReached } from '../../../cluster/kubelet/classification/classify.ts';
import { isLeaseFresh } from '../../../cluster/kubelet/identity.ts';
import { observedOnApiClock } from '../../../cluster/kubelet/kubelet-csrs.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, evidenceFrom, factOf, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { listOf } from '../../../text.ts';
import { explainUnresolvedName, failedLookups } from '../../configuration/endpoint.ts';
import { adviceOnLoss } from '../../configuration/machine.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type Occurrence,
  onEachMaster,
} from '../../definition.ts';
import { apiServerFacts } from '../../overview/health.ts';
import { impactSummary } from '../../overview/impact.ts';
import { mainContainerOf, secondsSince } from '../../programs.ts';
import { gatherErrors } from '../archive.ts';
import { closedByFirewall, roleOf } from './firewall.ts';

/** Findings about the connections between control plane components. */
export const connectionFindings = {
  ConnectionFailing: {
    headline: 'connections between NODE and other masters fail',
    breaks: 'network',
    commands: ['sudo iptables -S', 'ip route'],
    find: (context) => [...closedByFirewall(context), ...betweenMasters(context), ...toApiEndpoint(context)],
  },

  PodLogsUnavailable: {
    headline: "the API server cannot get logs from NODE's kubelet",
    symptomOf: 'master',
    program: 'kubelet',
    find: ({ masters, observation }) => {
      // A kubelet with a fault of its own has its own finding.
      const working = masters.filter(({ kubelet }) => ['healthy', 'unknown'].includes(kubelet.standing));
      const failing = working
        .map(({ master }) => master)
        .filter(({ podLogs }) => valueOf(podLogs)?.healthy === false);
      if (failing.length === 0) return undefined;
      const { cli } = platformOf(observation);
      const errors = failing.map(({ name, podLogs }) =>
        factOf(podLogs!, `logs from ${name}`, ({ detail }) => detail),
      );
      return {
        severity: 'warning',
        ...(failing.length === 1
          ? { node: failing[0]!.name }
          : { headline: 'the API server cannot get logs from the kubelets' }),
        sentence: `requests from the API server to the kubelet fail on ${listOf(failing.map(({ name }) => name))}, so \`${cli} logs\`, \`${cli} exec\` and \`${cli} debug\` do not work there`,
        evidence: [],
        errors: [...gatherErrors(observation), ...errors],
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

interface FailedConnection extends Required<Connection> {
  from: string;
  source: string;
}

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
        fix: 'Check their power and consoles, and try SSH from the host of the cpr worker.',
        failedOn: { nodes: masters.map(({ name }) => name), needed: masters.length },
        evidence: [
          factOf(api, 'API', () => ''),
          ...masters.map(({ name, address, kubelet }) => factOf(kubelet, `${name} at ${address}`, () => '')),
        ],
      };
    },
  },

  NodeUnreachable: {
    headline: ['NODE is down or unreachable', 'NODE cannot be inspected over SSH'],
    breaks: 'machine',
    find: onEachMaster(({ master, kubelet: { sentence, evidence } }, { observation }) => {
      // A must-gather never includes a node inspection.
      if (master.kubelet.known || observation.origin === 'must-gather') return undefined;
      const sshError = { fact: master.kubelet.why, source: master.kubelet.source };
      const errors = failuresFromPeers(master, observation);
      if (valueOf(master.node)?.ready === 'True' && !isLeaseStale(master, observation) && errors.length === 0)
        return {
          severity: 'warning',
          sentence,
          evidence,
          errors: [sshError],
          ...(!isReached(master) && {
            fix: 'Restore SSH access: check sshd and the firewall from its console.',
          }),
        };
      const headline = `${master.name} is not Ready and cannot be inspected`;
      const details = isReached(master)
        ? { headline }
        : {
            fix: `Check its power, network and console. ${adviceOnLoss(master.name, observation, 'If it is gone for good')}`,
          };
      return {
        severity: 'critical',
        ...details,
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
    breaks: 'API writes',
    find: ({ observation: { api, cluster, masters } }) => {
      if (!api.known || api.value.through === undefined) return undefined;
      const { server, through } = api.value;
      return {
        severity: 'critical',
        sentence: `The API endpoint of ${cluster} is unreachable, but the API server on ${through.master} responds and was used for this diagnosis`,
        evidence: [{ fact: `${server}: ${through.because}`, source: api.source }, ...apiServerFacts(masters)],
        ...explainEndpoint(server, masters),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** The controllers usually bypass the endpoint, so it explains their outage only if they cannot resolve its name. */
function explainEndpoint(server: string, masters: MasterObservation[]): Partial<Occurrence> {
  const resolves = (program: Program) => failedLookups(server, masters, program).length === 0;
  return {
    doesNotExplain: [
      ...(resolves('kube-controller-manager') ? ['SignerDown'] : []),
      ...(resolves('kube-scheduler') ? ['SchedulerDown'] : []),
    ],
    ...explainUnresolvedName(server, masters),
  };
}

function failedConnections(masters: MasterObservation[]): FailedConnection[] {
  return masters.flatMap(({ name, host }) =>
    (valueOf(host)?.connections ?? []).flatMap(({ to, port, failure }) =>
      failure ? { from: name, to, port, failure, source: host?.source ?? '' } : [],
    ),
  );
}

function connectionFact({ from, to, port, failure, source }: FailedConnection): Evidence {
  return { fact: `${from} to ${to}, port ${port}: ${failure.error}`, source };
}

function betweenMasters({ observation: { masters } }: DiagnosisContext): Occurrence[] {
  const failed = failedConnections(masters).filter((one) =>
    masters.some((target) => target.name === one.to && isServing(target, one)),
  );
  const [first] = failed;
  if (!first) return [];
  const node = [first.to, first.from].find((name) =>
    failed.every(({ from, to }) => [from, to].includes(name)),
  );
  const ports = [...new Set(failed.map(({ port }) => port))].sort((left, right) => left - right);
  const routes = node === undefined ? 'between several masters' : routesOf(node, failed);
  const roles = ports.map((port) => masters.map((master) => roleOf(port, master)).find(Boolean));
  const which = listOf(ports.map((port, index) => `${port} (${roles[index]})`));
  return [
    {
      severity: 'critical',
      ...(node === undefined ? { headline: 'connections between the masters fail' } : { node }),
      sentence: `connections to port ${which} fail ${routes}, although the target is listening`,
      evidence: [],
      errors: failed.map(connectionFact),
      ...(!roles.some((role) => role?.startsWith('etcd')) && {
        doesNotExplain: ['EtcdMemberUnhealthy', 'EtcdNoLeader', 'ApiServerUnhealthy'],
      }),
    },
  ];
}

function routesOf(node: string, failed: FailedConnection[]): string {
  const senders = listOf([...new Set(failed.filter(({ to }) => to === node).map(({ from }) => from))]);
  const targets = listOf([...new Set(failed.filter(({ from }) => from === node).map(({ to }) => to))]);
  if (senders === targets) return `from ${node} to ${targets}, and in the other direction`;
  return [senders && `from ${senders} to ${node}`, targets && `from ${node} to ${targets}`]
    .filter(Boolean)
    .join(', and ');
}

/** If the target is down, starting or hung, the fault is in the target and not in the connection. */
function isServing(target: MasterObservation, { port, failure }: FailedConnection): boolean {
  if (!valueOf(target.host)?.listening.includes(port)) return false;
  const { startedAt, respondsLocally } = serverOn(target, port);
  // If the server is not running, another process has taken its port.
  if (!(secondsSince(startedAt, target) >= 20)) return false;
  return respondsLocally === true || failure.kind !== 'stalled';
}

function serverOn(master: MasterObservation, port: number) {
  const role = roleOf(port, master);
  if (role === 'kubelet')
    return {
      startedAt: valueOf(master.host)?.units.kubelet.startedAt,
      respondsLocally: valueOf(master.kubelet)?.healthz === 'answers',
    };
  const [component, health] =
    role === 'API server'
      ? (['kube-apiserver', master.apiServer] as const)
      : (['etcd', master.etcd] as const);
  return {
    startedAt: mainContainerOf(master, component)?.startedAt,
    respondsLocally: valueOf(health)?.healthy,
  };
}

/** A kubelet keeps its established connection, so it works until it has to reconnect. */
const toApiEndpoint = onEachMaster(({ master, kubelet }, { observation }) => {
  const { api, masters } = observation;
  const { accepted, detail = '' } = valueOf(master.kubelet)?.identity ?? {};
  const areServersHealthy = masters.every(({ apiServer }) => valueOf(apiServer)?.healthy);
  if (!master.host || kubelet.standing !== 'healthy' || accepted !== 'unknown') return undefined;
  if (!areServersHealthy || !api.known || api.value.through || !isAboutConnection(detail)) return undefined;
  // The API server has answered, and quotes a connection of its own, such as to a webhook.
  if (detail.includes('Error from server')) return undefined;
  return {
    severity: 'warning',
    headline: `${master.name} cannot open new connections to the API`,
    sentence: `the kubelet on ${master.name} still renews its Lease, but a new connection with its kubeconfig fails`,
    evidence: [],
    errors: evidenceFrom(master.kubelet.source, [detail]),
    commands: [`sudo grep server: ${platformOf(observation).layout.kubeletKubeconfig}`, 'sudo iptables -S'],
  };
});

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
