import { isMachineStale } from '../../../cluster/etcd/operator/machines.ts';
import { isAboutConnection } from '../../../cluster/host/error-classes.ts';
import { parseNotReadyNodes } from '../../../cluster/kubelet/classification/from-must-gather.ts';
import { missingMirrorPods } from '../../../cluster/kubelet/mirror-pods.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { existing, factOf, failedWith, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { loggedBy, loggedRecently } from '../../causes/own-errors.ts';
import { explainCutOff } from '../../configuration/endpoint.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  isWithinMinutes,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
  startupSeverity,
} from '../../definition.ts';
import { healthyComponents } from '../../overview/impact.ts';
import { kubeletOutage } from './stalled.ts';
import { isKubeletCrashLooping } from './units.ts';

/** Findings about each master's kubelet and Node status. One kubelet fault yields one finding. */
export const nodeFindings = {
  /** A restart does not help a kubelet that cannot reach the API. */
  KubeletCutOff: {
    headline: "NODE's kubelet cannot reach the API",
    breaks: 'Node',
    symptomOf: 'API writes',
    program: 'kubelet',
    find: onEachMaster((observed, { observation }) => {
      if (!isCutOff(observed) || lacksOwnApiServer(observed, observation)) return undefined;
      // The node's network may be down, so do not list it as healthy.
      return {
        ...kubeletOutage(observed, observation),
        working: healthyComponents(observation),
        ...explainCutOff(observed.master, observation.masters.length === 1),
      };
    }),
  },

  /** A kubelet registers its Node only at startup, and may not set role labels. */
  NodeDeleted: {
    headline: 'the Node NODE has been deleted',
    breaks: 'Node',
    find: onEachMaster(({ master }) => {
      if (!isDeleted(master)) return undefined;
      const { name, node } = master;
      return {
        severity: 'critical',
        sentence: `the Node ${name} does not exist, although its machine is running. Restarting the kubelet registers it again, but without its role labels, which you must then restore`,
        evidence: [factOf(node, `Node ${name}`, () => '')],
        commands: ['sudo systemctl restart kubelet'],
      };
    }),
  },

  NodeNotReady: {
    headline: ['NODE is not Ready', 'NODE appears Ready but may not be'],
    breaks: 'Node',
    symptomOf: 'Node',
    program: 'kubelet',
    find: (context) => {
      const reported = notReadyByOperators(context);
      const unread = unreadNodes(context).filter(({ node }) => !reported.some((one) => one.node === node));
      return [...notReady(context), ...reported, ...unread];
    },
  },

  /** The operator silently refuses to add a member on such a node. */
  MachineAddressStale: {
    headline: 'the Machine for NODE has a stale address',
    find: ({ etcd }) =>
      (etcd?.observation.masters ?? []).flatMap((master): Occurrence | [] => {
        const machine = valueOf(master.machine);
        const isStale = etcd && isMachineStale(master, etcd.observation.masters, etcd.clusterView.voters);
        if (!isStale || machine?.state !== 'present') return [];
        const fact = `${machine.name} has ${machine.addresses.join(', ') || 'no address'}`;
        return {
          severity: 'warning',
          node: master.name,
          sentence: `The Machine for ${master.name} does not have the node's new address, and the etcd operator will not add a member on the node until it does`,
          evidence: [{ fact, source: master.machine.source }],
        };
      }),
  },

  MirrorPodMissing: {
    headline: 'static pods of NODE are missing from the API',
    symptomOf: 'control plane',
    program: 'kubelet',
    find: onEachMaster(({ master, kubelet }) => {
      if (kubelet.standing !== 'ailing' || !lacksOnlyPods(master)) return undefined;
      const [first, ...more] = missingMirrorPods(master);
      const others = more.length === 0 ? '' : `, and ${more.length} more with the same problem`;
      const sentence = `the kubelet on ${master.name} is working, but ${first}${others}`;
      // The kubelet retries only about once a minute.
      const errors = loggedRecently(master, /mirror pod/);
      return {
        severity: 'warning',
        sentence,
        evidence: kubelet.evidence,
        ...(errors.length > 0 && { errors }),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

const notReady = onEachMaster((observed, context) => {
  const { master, kubelet } = observed;
  if (kubelet.standing !== 'ailing' || hasSpecificFinding(observed)) return undefined;
  if (lacksOwnApiServer(observed, context.observation)) return undefined;
  const { evidence } = kubelet;
  const sentence = kubelet.fault
    ? `the kubelet on ${master.name} is not renewing its Lease`
    : kubelet.sentence;
  const message = notReadyMessage(master);
  if (message === undefined)
    return { severity: isReady(master) ? 'warning' : 'critical', sentence, evidence };
  // Every kubelet reports NotReady for a few seconds after it starts.
  const isStarting = isWithinMinutes(valueOf(master.node)?.readySince, context.observation.at, 1);
  return {
    severity: isStarting ? startupSeverity(context) : 'critical',
    ...(isStarting ? { headline: `${master.name} is not Ready yet` } : {}),
    sentence: `the Node ${master.name} is not Ready: ${message}`,
    evidence,
    // The message is the kubelet's error.
    errors: [],
    ...(message.startsWith('container runtime network not ready') && { doesNotExplain: onHostNetwork }),
  };
});

/** A kubelet that uses only the local API server cannot report while that is down, which is a finding of its own. */
function lacksOwnApiServer({ master }: ObservedMaster, observation: Observation): boolean {
  return (
    platformOf(observation).members.apiServerUsesLocalMember &&
    valueOf(master.apiServer)?.healthy === false &&
    valueOf(master.kubelet)?.healthz === 'answers' &&
    notReadyMessage(master) === undefined
  );
}

/** Static pods do not use the network plugin. */
const onHostNetwork = ['EtcdMemberUnhealthy', 'ApiServerUnhealthy', 'StaticPodFailing'];

function hasSpecificFinding(observed: ObservedMaster): boolean {
  const { master, kubelet } = observed;
  const hasFault = kubelet.fault === 'cut-off' ? isCutOff(observed) : kubelet.fault !== undefined;
  return hasFault || isKubeletCrashLooping(observed) || lacksOnlyPods(master);
}

/** The classification counts errors over 15 minutes. If the node reaches the API, they must also be ongoing. */
function isCutOff(observed: ObservedMaster): boolean {
  const { master, kubelet } = observed;
  if (kubelet.fault !== 'cut-off' || isKubeletCrashLooping(observed)) return false;
  // An error that admission returns has come from the API server. The kubelet's own authorizer is a webhook too.
  if (loggedBy(master, 'kubelet', ({ message }) => /webhook(?! auth)/.test(message)).length > 0) return false;
  if (!master.programs?.known || valueOf(master.kubelet)?.identity.accepted !== 'yes') return true;
  return loggedBy(master, 'kubelet', ({ message }) => isAboutConnection(message)).length > 0;
}

function isDeleted({ node, kubelet }: MasterObservation): boolean {
  return kubelet.known && failedWith(node, 'ObjectNotFound');
}

/** An unreadable Node must not pass as Ready. An API outage is a separate finding; a must-gather may omit Nodes. */
const unreadNodes = onEachMaster(({ master, master: { name, node } }, { observation: { api, origin } }) =>
  node.known || isDeleted(master) || !api.known || origin === 'must-gather'
    ? undefined
    : {
        severity: 'warning',
        headline: `the state of ${name} is unknown`,
        sentence: `the Node ${name} could not be read: ${node.why}`,
        evidence: [factOf(node, `Node ${name}`, () => '')],
      },
);

/** If the Node could not be read, operator messages may still quote its status. */
function notReadyByOperators({ observation: { platform, masters } }: DiagnosisContext): Occurrence[] {
  const read = masters.filter(({ node }) => node.known).map(({ name }) => name);
  const { clusterOperators } = platform;
  const reported = (existing(clusterOperators) ?? []).flatMap(({ message }) => parseNotReadyNodes(message));
  const unread = new Map(
    reported.filter(({ node }) => !read.includes(node)).map((one) => [one.node, one.because]),
  );
  return [...unread].map(([node, because]) => ({
    severity: 'critical',
    node,
    sentence: `the Node ${node} is not Ready: ${because}`,
    evidence: [{ fact: `operators report for ${node}: ${because}`, source: clusterOperators.source }],
  }));
}

/** The kubelet's NotReady message often gives the cause, such as a missing network plugin or a full disk. */
function notReadyMessage({ node }: MasterObservation): string | undefined {
  const seen = valueOf(node);
  return seen?.ready === 'False' && seen.readyMessage !== ''
    ? seen.readyMessage.replace(/\.$/, '')
    : undefined;
}

function isReady({ node }: MasterObservation): boolean {
  return valueOf(node)?.ready === 'True';
}

function lacksOnlyPods(master: MasterObservation): boolean {
  return isReady(master) && missingMirrorPods(master).length > 0;
}
