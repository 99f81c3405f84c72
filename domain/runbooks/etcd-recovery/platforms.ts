import { etcdScripts } from '../../cluster/etcd/names.ts';
import type { EtcdHost } from '../../cluster/etcd/observation.ts';
import { perPlatform } from '../../platform/index.ts';
import type { EtcdPolicy } from '../../run/policy/policy.ts';
import type { EtcdParameters } from './plan/parameters.ts';

/** How a platform replaces one member. */
interface PlatformRecovery {
  /** The step that ends with a voter on the target. */
  joinStep: 'await-voter' | 'add-member';
  joinScripts: string[];
  /** Why a new member could not join from this node. */
  joinObstacle: (host: EtcdHost) => string | undefined;
  /** How long the platform gets to repair the member itself, if it can. */
  graceMs: (policy: EtcdPolicy) => number | undefined;
  describe: (params: EtcdParameters) => Record<'because' | 'plan' | 'done', string>;
  successCriteria: (params: EtcdParameters) => string[];
  /** What happens to the manifest when the data is quarantined. */
  quarantine: Record<'manifest' | 'undo' | 'proof', string>;
  /** The effect of an abort after the member was removed. */
  abortMeans: string;
}

/** `add`: a replacement whose old member is already gone. */
const operatorStrategies = {
  add: {
    because: 'No removal is needed, and the plan makes the operator add a new member.',
    plan: 'Take a snapshot and have the operator add a new member.',
    done: 'Snapshot taken, new member added by the operator.',
  },
  replace: {
    because: 'The plan removes the member, and the operator adds a replacement.',
    plan: 'Take a snapshot, remove the member, and have the operator add a new one.',
    done: 'Snapshot taken, member removed, new member added by the operator.',
  },
  'in-place': {
    because:
      'The member keeps its ID and data and gets its new address, as this cluster’s policy requests; the platform vendor does not document this procedure.',
    plan: "Take a snapshot and update the member's address, keeping its data. The platform vendor does not document this procedure.",
    done: 'Snapshot taken, member address updated.',
  },
  rewrite: {
    because: 'The data is intact, so the member stays and the operator rewrites its files.',
    plan: "Take a snapshot and have the operator rewrite the member's files. The data is kept.",
    done: 'Snapshot taken, member files rewritten by the operator.',
  },
};

/** The operator rewrites the node's files and adds the member. */
const openshift: PlatformRecovery = {
  joinStep: 'await-voter',
  joinScripts: [],
  joinObstacle: () => undefined,
  graceMs: (policy) => policy.operatorGraceMs,
  describe: ({ strategy, target }) =>
    operatorStrategies[strategy === 'replace' && !target.member ? 'add' : strategy],
  successCriteria: ({ target, certificates }) => [
    `certificates for ${target.addresses.join(', ')}, in the secrets${renewalNote(certificates)} and in etcd-all-certs`,
    'the operator’s conditions have settled, and every node is at the latest revision',
    'unsupportedConfigOverrides is exactly as it was before',
  ],
  quarantine: {
    manifest: 'removed while the data is moved, then restored',
    undo: 'always restored',
    proof: 'the manifest is back in place',
  },
  abortMeans:
    'the override is reverted and the health checks that this run paused are resumed; quarantined data stays in quarantine, and you must finish the remaining steps manually',
};

/** The run adds the member, using the manifest and certificates that the node has. */
const kubeadm: PlatformRecovery = {
  joinStep: 'add-member',
  joinScripts: [etcdScripts.addLearner, etcdScripts.join],
  joinObstacle: ({ peerUrl, certificates }) => {
    if (peerUrl === undefined)
      return 'its manifest is missing or lacks --name, --initial-cluster or --initial-advertise-peer-urls, so it cannot be edited to join the cluster';
    if (certificates.state === 'usable') return undefined;
    return `its certificates (${certificates.detail}) are ${certificates.state}, so a new member could not join`;
  },
  graceMs: () => undefined,
  describe: ({ target: { member } }) => {
    const removes = member ? 'removes the member, ' : '';
    const remove = member ? 'remove the member, ' : '';
    const removed = member ? 'member removed, ' : '';
    return {
      because: `The plan stops etcd there, ${removes}and adds a new member.`,
      plan: `Take a snapshot, stop etcd, ${remove}and add a new member.`,
      done: `Snapshot taken, ${removed}new member added.`,
    };
  },
  successCriteria: ({ target }) => [`Node ${target.node} is Ready`],
  quarantine: {
    manifest:
      'removed until the new member is added, and the kubelet restarted, so that etcd cannot start a second cluster',
    undo: 'restored only with the data',
    proof: 'etcd is stopped',
  },
  abortMeans:
    'the master has no voting member until `cpr recover` adds one, and any remediation that this run paused is resumed',
};

export const recoveryOn = perPlatform({ openshift, kubeadm });

function renewalNote({ cure }: EtcdParameters['certificates']): string {
  return cure === 'none' ? '' : ', renewed,';
}
