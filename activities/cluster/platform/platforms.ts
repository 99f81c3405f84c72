import type { EtcdMaster, EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, notOnPlatform, type Reading } from '../../../domain/cluster/reading.ts';
import { perPlatform } from '../../../domain/platform/index.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { MachineObject } from '../../connections/objects/platform-objects.ts';
import { listMachineHealthChecks } from '../../connections/objects/platform-reads.ts';
import { matchPeers } from '../../etcd-quorum-restore/parse-inspection.ts';
import type { ApiSession } from '../control-plane/api-session.ts';
import {
  memberObjectsReader,
  readEtcdObjects,
  readOperators,
  readOverrides,
  readRelease,
} from './openshift.ts';

type EtcdObjects = Pick<EtcdObservation, 'operator' | 'version' | 'pools' | 'topology'>;
type MemberObjects = Partial<EtcdMaster> & { machines?: Reading<MachineObject[] | undefined> };

/** What the worker reads on a platform, and the roles that allow it. */
interface PlatformAccess {
  /** The files in deploy/rbac/, in the order to apply them. */
  roleFiles: string[];
  /** Rules for these groups are dropped from files that platforms share. */
  missingApiGroups: string[];
  healthChecksSource: string;
  listMachineHealthChecks: typeof listMachineHealthChecks;
  readOperators: typeof readOperators;
  readOverrides: typeof readOverrides;
  readRelease: typeof readRelease;
  readEtcdObjects: (session: ApiSession, cluster: ClusterConnection) => Promise<EtcdObjects>;
  /** Its readings take precedence over what the node reports. */
  memberObjectsReader: (session: ApiSession) => (node: string) => Promise<MemberObjects>;
  matchPeers: typeof matchPeers;
  /** Whether these script results make it unnecessary to ask the masters how they were installed. */
  isInstallationKnown: (results: Reading<unknown>[]) => boolean;
}

const openshift: PlatformAccess = {
  roleFiles: [
    '00-identity.yaml',
    '05-own-token.yaml',
    '10-observe.yaml',
    '11-observe-health.yaml',
    '15-observe-platform.yaml',
    '20-kubelet-auth-recovery.yaml',
    '21-node-certificates.yaml',
    '25-own-request.yaml',
    '30-override-lease.yaml',
    '40-etcd-observe.yaml',
    '41-etcd-recovery.yaml',
  ],
  missingApiGroups: [],
  healthChecksSource: 'GET machinehealthchecks, nodehealthchecks',
  listMachineHealthChecks,
  readOperators,
  readOverrides,
  readRelease,
  readEtcdObjects,
  memberObjectsReader,
  // No matching is needed, because every etcd manifest on OpenShift lists all masters.
  matchPeers: (masters) => masters,
  // Operators report upgrades, and always run etcd on the masters.
  isInstallationKnown: (results) => results.some((result) => result.known),
};

const none = known('none' as const, 'the inventory');

const kubeadm: PlatformAccess = {
  roleFiles: [
    '00-identity.yaml',
    '05-own-token.yaml',
    '10-observe.yaml',
    'kubeadm/11-observe-health.yaml',
    'kubeadm/15-observe-platform.yaml',
    'kubeadm/20-kubelet-auth-recovery.yaml',
    '21-node-certificates.yaml',
    '25-own-request.yaml',
    'kubeadm/41-etcd-recovery.yaml',
  ],
  missingApiGroups: ['security.openshift.io'],
  healthChecksSource: 'GET nodehealthchecks',
  listMachineHealthChecks: async () => [],
  readOperators: async () => ({
    operators: none,
    clusterOperators: none,
    metal3: none,
    version: none,
    pools: none,
    hosts: none,
  }),
  readOverrides: async () => [],
  readRelease: async () => ({}),
  readEtcdObjects: async (_session, { masters }) => {
    const controlPlane = Object.keys(masters).length === 1 ? 'SingleReplica' : 'HighlyAvailable';
    const topology = known({ controlPlane }, 'the inventory');
    return { operator: notOnPlatform, version: notOnPlatform, pools: notOnPlatform, topology };
  },
  memberObjectsReader: () => async () => ({}),
  matchPeers,
  isInstallationKnown: () => false,
};

export const accessOn = perPlatform({ openshift, kubeadm });
