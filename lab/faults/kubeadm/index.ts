import { etcdDataCorrupt, etcdDataLost, OVERWRITE_DATABASE } from '../etcd/data.ts';
import { etcdFull, etcdFullOfObjects } from '../etcd/full.ts';
import { etcdLearnerLeft, etcdMemberStopped, etcdNoSpace } from '../etcd/obstacles.ts';
import { etcdAllCorrupt, outage, QUORUM_LOST } from '../etcd/outage.ts';
import type { Fault } from '../fault.ts';
import { kubeletStopped } from '../kubelet/unit.ts';
import { kubeletHung, nodeFrozen, nodeOff, runtimeHung, sshClosed } from '../node/unresponsive.ts';
import { randomEdit } from '../random/random-edit.ts';
import {
  certificatesExpired,
  certificatesExpiredAfterShutdown,
  certificatesExpiring,
  kubeletCertificateExpired,
  kubeletCertificateMissing,
} from './certificates.ts';
import { endBackOff, untilAllHealthy } from './control-plane.ts';
import { etcdSplit } from './etcd.ts';
import { powerCutStaleDatabase } from './stale-database.ts';

/** With kubeadm, an API server uses only its own member, and a master's kubelet only its own API server. */
const MEMBER_DOWN =
  "the node's API server is not ready, and since Kubernetes 1.33 the Node becomes Unknown after 45 s while its mirror pods stay Running; " +
  'two of three members are healthy, and the API is available.';

/** The faults of a kubeadm lab of any size. */
export const kubeadmFaults: readonly Fault[] = [
  certificatesExpired,
  certificatesExpiring,
  certificatesExpiredAfterShutdown,
  kubeletCertificateMissing,
  kubeletCertificateExpired,
  kubeletStopped,
  kubeletHung,
  runtimeHung,
  ...[etcdNoSpace, etcdFull, etcdFullOfObjects].map(withControllers),
  etcdAllCorrupt,
  powerCutStaleDatabase,
  sshClosed,
  nodeOff,
  nodeFrozen,
  randomEdit,
];

/** The faults of a kubeadm lab that need a second and third member. */
export const kubeadmQuorumFaults: readonly Fault[] = [
  { ...etcdMemberStopped, symptom: `etcdctl endpoint health fails for the node; ${MEMBER_DOWN}` },
  { ...etcdDataLost, symptom: `etcd on the node exits on startup; ${MEMBER_DOWN}` },
  { ...etcdDataCorrupt, symptom: `etcd on the node cannot open its database; ${MEMBER_DOWN}` },
  { ...etcdLearnerLeft, symptom: 'etcdctl member list shows a fourth, unstarted member.' },
  etcdSplit,
  // Empty members would start: one as a new cluster, the other as a voter that restores the quorum.
  outage({ ...QUORUM_LOST, spoil: OVERWRITE_DATABASE }),
];

/** While etcd rejects writes, the controller manager and the scheduler lose their leases and exit. */
function withControllers(fault: Fault): Fault {
  return {
    ...fault,
    async healByForce(lab, node, options) {
      const since = new Date();
      await fault.healByForce(lab, node, options);
      await endBackOff(lab);
      await untilAllHealthy(lab, since, options);
    },
  };
}
