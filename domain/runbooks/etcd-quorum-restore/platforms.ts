import { stoppedManifest } from '../../cluster/etcd/names.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { perPlatform } from '../../platform/index.ts';
import { verifyPlatformOperators, workersNotReady } from '../../run/postconditions/platform.ts';
import type { VerificationResult } from '../../run/postconditions/postcondition.ts';
import type { StepText } from '../../run/step.ts';
import { type Inspection, mastersWhere, type ReachableMaster, reachedIn } from './inspection.ts';

export type Obstacle = [is: unknown, what: string];

/** Set only if the run adds the members itself. */
export interface JoinParameters {
  /** Of the reachable masters. */
  peerUrls?: Record<string, string>;
  /** Masters whose member leads an empty cluster. */
  empty?: string[];
  /** The masters run different images of etcd or the API server, as during an upgrade. */
  mixedImages?: boolean;
}

/** How a platform grows a restored member into a cluster, and what must hold afterward. */
interface PlatformRestore {
  joinStep: 'join' | 'add-members';
  joinParameters: (inspection: Inspection) => JoinParameters;
  /** Why no master could join the restored member. */
  joinObstacle: (masters: ReachableMaster[]) => string | undefined;
  /** Which of the masters whose kubelet cannot authenticate must join later. */
  cannotJoin: (unauthenticated: string[]) => string[];
  /** Faults that keep etcd from running on a master and that the platform does not repair. */
  obstacles: (master: ReachableMaster) => Obstacle[];
  mayHaveExtraMember: (inspection: Inspection) => boolean;
  postconditions: (observation: Observation) => VerificationResult;
  describeJoin: (nodes: string) => string;
  controlPlaneContainers: string;
  /** What can interrupt the API of a single master again after it has returned. */
  laterDowntime: string[];
  risks: (hasPeers: boolean, restores: boolean) => { restarts?: string; remediation?: string };
  verifyMembers: {
    sentence: (count: string) => string;
    criterion: (count: string) => string;
    advice: string;
  };
  verifyPlatform: {
    title: string;
    text: StepText;
    criterion: string;
    notReady: (nodes: string) => string;
    skipIf: string;
  };
  afterwards: string;
}

const kubeletRestarts = 'A kubelet that does not start etcd is restarted. Its containers keep running.';

const openshift: PlatformRestore = {
  joinStep: 'join',
  joinParameters: () => ({}),
  joinObstacle: (masters) =>
    masters.some(({ installed }) => installed)
      ? undefined
      : 'these masters were not installed by an etcd operator, so the other members would not be added back',
  // The operator does not add a member while its kubelet cannot report the pod.
  cannotJoin: (unauthenticated) => unauthenticated,
  obstacles: () => [],
  // The operator adds the member of a fourth master before it removes the one being replaced.
  mayHaveExtraMember: ({ masters }) => masters.length === 3,
  postconditions: (observation) => {
    const results = observation.masters
      .filter(({ node }) => !valueOf(node)?.isArbiter)
      .map(({ name }) => verifyPlatformOperators(observation, name));
    return {
      proofs: [
        `the ${workersNotReady(observation).length > 0 ? 'control plane ' : ''}operators have settled`,
      ],
      missing: results.flatMap(({ missing }) => missing),
      waiting: results.flatMap(({ waiting = [] }) => waiting),
    };
  },
  describeJoin: (nodes) => `the operator adds ${nodes}`,
  controlPlaneContainers: 'kube-apiserver, kube-controller-manager, kube-scheduler and the etcd operator',
  laterDowntime: ['The operator may then restart etcd, which stops the API again for a few minutes.'],
  risks: (hasPeers, restores) => {
    if (!hasPeers) return { restarts: kubeletRestarts };
    const restarts =
      'After older data is restored, operators reuse revision numbers. etcd pods are relabeled so that members still restart one at a time, which may require a kubelet restart. API servers may restart at the same time.';
    const remediation =
      'MachineHealthChecks cannot be paused while the API is down. Once it is back, they may replace a master that is not Ready.';
    return restores ? { restarts, remediation } : { remediation };
  },
  verifyMembers: {
    sentence: (count) =>
      `Verify that all ${count} members are healthy voters and that the operator has settled`,
    criterion: (count) => `${count} healthy voters, no alarms, a settled operator, and no override`,
    advice:
      'The cluster is serving. After a restore, the operator rolls out one or two revisions. Check what the rollout is waiting for, then retry.',
  },
  verifyPlatform: {
    title: 'Verify the operators and Nodes',
    text: {
      sentence: 'Verify the operators and Nodes after the restore',
      proof: 'static pods at their latest revision, ClusterOperators available and not degraded, Nodes Ready',
      skipMeans: 'etcd and the API work, but operators, worker nodes and pod networking are not verified.',
    },
    criterion: 'the ClusterOperators have settled',
    notReady: (nodes) => `Not Ready: ${nodes}. Operators that run pods there were not verified.`,
    skipIf: 'an operator was already degraded',
  },
  afterwards:
    'If operators or pod networking do not recover: restart the kubelets, force a rollout of etcd, kube-apiserver, kube-controller-manager and kube-scheduler, and rebuild the OVN databases. `cpr explain EtcdQuorumRestore` has the details.',
};

const kubeadm: PlatformRestore = {
  joinStep: 'add-members',
  joinParameters: (inspection) => {
    const masters = reachedIn(inspection);
    return {
      peerUrls: Object.fromEntries(
        masters.flatMap(({ name, peerUrl }) => (peerUrl ? [[name, peerUrl]] : [])),
      ),
      empty: mastersWhere(inspection, ({ leadsEmptyCluster }) => leadsEmptyCluster),
      mixedImages: new Set(masters.map(({ images }) => images)).size > 1,
    };
  },
  joinObstacle: () => undefined,
  cannotJoin: () => [],
  // kubeadm has no operator that would write a new manifest.
  obstacles: ({ installed, host, peerUrl, forcesNewCluster }) => [
    [!installed, `there is no etcd manifest (copy it to ${stoppedManifest}, where it starts nothing)`],
    [host?.manifest.state === 'unparsable', 'the etcd manifest is not a valid pod'],
    [!peerUrl, 'the etcd manifest has no single --initial-advertise-peer-urls'],
    [
      forcesNewCluster,
      'the etcd manifest has --force-new-cluster, which resets the member list at every start (remove it)',
    ],
  ],
  mayHaveExtraMember: () => false,
  postconditions: () => ({ proofs: [], missing: [] }),
  describeJoin: (nodes) => `add ${nodes}`,
  controlPlaneContainers: 'kube-apiserver, kube-controller-manager and kube-scheduler',
  laterDowntime: [],
  risks: () => ({ restarts: kubeletRestarts }),
  verifyMembers: {
    sentence: (count) => `Verify that all ${count} members are healthy voters`,
    criterion: (count) => `${count} healthy voters and no alarms`,
    advice: 'The cluster is serving. Run `cpr diagnose` to see what is wrong with the member, then retry.',
  },
  verifyPlatform: {
    title: 'Verify the Nodes',
    text: {
      sentence: 'Verify the Nodes after the restore',
      proof: 'every master is Ready and its member is healthy',
      skipMeans: 'etcd and the API work, but Nodes and pod networking are not verified.',
    },
    criterion: 'the masters are Ready',
    notReady: (nodes) => `Not Ready: ${nodes}.`,
    skipIf: 'a master was already not Ready',
  },
  afterwards:
    'If workloads or pod networking do not recover: restart the kubelets one at a time, then the pods of the network plugin and kube-proxy.',
};

export const restoreOn = perPlatform({ openshift, kubeadm });
