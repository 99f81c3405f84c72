import { notReadyBy } from '../cluster/kubelet/classification/from-files.ts';
import type { ClusterOperator } from '../cluster/platform-view.ts';
import { valueOf } from '../cluster/reading.ts';
import { shortListOf } from '../text.ts';
import {
  type Entry,
  existing,
  type Found,
  isUpdating,
  isYoung,
  type Looks,
  updaterWaitsMinutes,
} from './entry.ts';
import { saysSlow } from './etcd-space.ts';
import { cutOff, nodeFaults } from './possible-causes.ts';

/** Faults outside the control plane, usually caused by a control plane fault. */
export const platformFindings = {
  /** Usually because a worker node cannot be drained before its reboot. */
  ConfigurationStuck: {
    headline: 'a machine config rollout is stuck',
    causedBy: [...cutOff, ...nodeFaults],
    find: ({ observation: { platform } }) =>
      (existing(platform.pools) ?? []).flatMap(({ name, degraded }): Found[] =>
        degraded === undefined
          ? []
          : [
              {
                severity: 'warning',
                headline: `the machine config rollout in pool ${name} is stuck`,
                sentence: `the pool ${name} reports: ${degraded}`,
                evidence: [
                  { fact: `MachineConfigPool ${name}: ${degraded}`, source: platform.pools?.source ?? '' },
                ],
              },
            ],
      ),
  },

  /** Quotes the operators. If another finding explains the degradation, this finding becomes its effect. */
  OperatorDegraded: {
    headline: 'OpenShift operators are degraded',
    causedBy: [...cutOff, ...nodeFaults, 'ConfigurationStuck'],
    find: (looks) => {
      const { clusterOperators } = looks.observation.platform;
      const degraded = (existing(clusterOperators) ?? []).filter(
        (operator) => (operator.degraded || !operator.available) && !isExpected(operator, looks),
      );
      const blamed = new Set(degraded.flatMap(({ message }) => nodeIn(message, looks) ?? []));
      const [only] = blamed.size === 1 ? blamed : [];
      const nodeOf = ({ name, message }: ClusterOperator) =>
        nodeIn(message, looks) ?? (onEachMaster.includes(name) ? only : undefined);
      return [...Map.groupBy(degraded, nodeOf)].map(([node, operators]) => {
        const found = complaintOf(operators, clusterOperators.source);
        return node === undefined ? found : Object.assign(found, { node });
      });
    },
  },

  WorkersNotReady: {
    headline: 'some worker nodes are not Ready',
    causedBy: cutOff,
    find: ({ observation: { cluster, workers } }) => {
      const all = (workers && valueOf(workers)) ?? [];
      const silent = all.filter(({ ready }) => ready !== 'True');
      if (!workers || silent.length === 0) return [];
      // Nodes cordoned by an administrator or an update should not page anyone.
      const isIntended = silent.every(({ cordoned }) => cordoned);
      // Ready=False is reported by the kubelet, so the kubelet is working.
      const isStalled = silent.some(({ ready, cordoned }) => ready === 'Unknown' && !cordoned);
      const names = shortListOf(silent.map(({ name }) => name));
      return [
        {
          severity: isIntended ? 'info' : 'warning',
          sentence: `${silent.length} of ${all.length} worker nodes ${silent.length === 1 ? 'is' : 'are'} not Ready${isIntended ? ' (cordoned)' : ''}: ${names}`,
          evidence: silent.slice(0, 20).map(({ name, ready, cordoned }) => ({
            fact: `Node ${name}: Ready=${ready}${cordoned ? ', cordoned' : ''}`,
            source: workers.source,
          })),
          ...(isStalled ? { remedy: { runbook: 'KubeletRestart', target: cluster } } : {}),
        },
      ];
    },
  },

  BareMetalHostHangs: {
    headline: 'a bare-metal host is stuck',
    causedBy: [...cutOff, ...nodeFaults],
    find: ({ observation: { platform, at } }) => {
      const hosts = (existing(platform.hosts) ?? []).filter(
        ({ error, since }) => error !== '' || (since !== undefined && !isYoung(since, at, 30)),
      );
      if (!platform.hosts || hosts.length === 0) return [];
      // Inspection needs metal3, whose only pod can be stuck terminating on a failed node.
      const stuck = existing(platform.metal3)?.pods.find(({ terminating }) => terminating);
      const said = hosts.map(
        ({ name, state, error }) => `${name} is ${state}${error === '' ? '' : ` (${error})`}`,
      );
      return [
        {
          severity: 'warning',
          ...(stuck ? { node: stuck.node } : {}),
          sentence: `${hosts.length === 1 ? 'a bare-metal host is' : 'bare-metal hosts are'} stuck: ${shortListOf(said)}${stuck ? `. The metal3 pod, which manages the hosts, is stuck terminating on ${stuck.node} and cannot start elsewhere` : ''}`,
          evidence: hosts.slice(0, 20).map(({ name, state, since, error }) => ({
            fact: `${name}: ${state} since ${since ?? 'an unknown time'}${error === '' ? '' : `, ${error}`}`,
            source: platform.hosts?.source ?? '',
          })),
        },
      ];
    },
  },

  NoRecentSnapshot: {
    headline: 'there is no recent etcd snapshot',
    find: ({ observation: { newestSnapshot, at } }) => {
      const snapshot = newestSnapshot && valueOf(newestSnapshot);
      if (!newestSnapshot || snapshot === undefined) return [];
      if (snapshot !== 'none' && isYoung(snapshot.takenAt, at, 2 * 24 * 60)) return [];
      const newest =
        snapshot === 'none' ? 'none was found' : `the latest is from ${snapshot.takenAt}, ${snapshot.where}`;
      return [
        {
          severity: 'info',
          sentence: `there is no etcd snapshot from the last two days: ${newest}`,
          evidence: [{ fact: newest, source: newestSnapshot.source }],
        },
      ];
    },
  },
} satisfies Record<string, Entry>;

function complaintOf(operators: ClusterOperator[], source: string): Found {
  const first = operators[0]!;
  const names = operators.slice(1).map(({ name }) => name);
  const [said = ''] = first.message.split('\n');
  const more = names.length === 0 ? '' : `. Also degraded: ${shortListOf(names)}`;
  return {
    severity: 'warning',
    headline:
      names.length === 0
        ? `the operator ${first.name} is degraded`
        : `${first.name} and ${names.length} more ${names.length === 1 ? 'operator' : 'operators'} are degraded`,
    sentence: `the operator ${first.name} reports: ${said.replace(/\.$/, '')}${more}`,
    evidence: operators.map(({ name, message, since = 'an unknown time' }) => ({
      fact: `${name}, since ${since}: ${message}`,
      source,
    })),
  };
}

/** True if a more specific finding covers the operator, or an update is replacing or installing it. */
function isExpected({ name, message, since }: ClusterOperator, looks: Looks): boolean {
  if (name === 'etcd' && saysSlow.test(message)) return true;
  const { platform, at } = looks.observation;
  return isUpdating(looks) && isYoung(since ?? existing(platform.version)?.since, at, updaterWaitsMinutes);
}

/** These operators run pods on every master and degrade when one fails, often without naming it. */
const onEachMaster = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'openshift-apiserver',
  'authentication',
  'monitoring',
  'control-plane-machine-set',
  'machine-config',
  'network',
  'dns',
];

/** The master that a message refers to, if there is exactly one. */
function nodeIn(message: string, { masters }: Looks): string | undefined {
  const known = masters.map(({ master }) => master.name).filter((name) => message.includes(name));
  const named = new Set([...known, ...notReadyBy(message).map(({ node }) => node)]);
  return named.size === 1 ? [...named][0] : undefined;
}
