import type { Client } from '@temporalio/client';
import { withKubeadmPki } from '../../../activities/control-plane-certificates/simulated.ts';
import { activateMachineSet } from '../../../activities/master-replacement/openshift/simulated-set.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { requireEtcd } from '../../../activities/simulator/etcd/state.ts';
import { type PracticeFaultName, practiceFaults } from '../../../activities/simulator/faults.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import {
  breakMemberCertificate,
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  fillEtcd,
  healthyEtcd,
  type TestEtcd,
} from '../../activities/simulator/etcd/state.ts';
import type { Simulator } from '../../activities/simulator/simulator.ts';
import { brokenCluster, healthyCluster, nodeIn, type TestCluster } from '../../activities/simulator/state.ts';
import { afterLongShutdown } from '../../support/certificates.ts';
import { afterOutage } from '../../support/etcd/quorum.ts';
import { clusterWithWorkers } from '../../support/kubelet/stalls.ts';
import { recordHistory } from './record-history.ts';

export interface Incident {
  cluster: (name: string) => TestCluster;
  request?: Partial<RecoveryRequest>;
  /** This activity always fails and the run is aborted there, which exercises the rollback. */
  abortAt?: keyof Simulator['activities'];
  /** Defaults to `healed`, or to `aborted` with `abortAt`. */
  outcome?: string;
  /** Completes what the run left to another workflow. */
  afterwards?: (cluster: TestCluster, plan: Plan, client: Client) => Promise<unknown>;
}

const changed =
  (create: (name: string) => TestCluster, change: (cluster: TestCluster) => unknown) => (name: string) => {
    const cluster = create(name);
    change(cluster);
    return cluster;
  };
const master = (cluster: TestCluster) => nodeIn(cluster, 'master-1');
const corruptMember = (name: string) => damageMemberData(healthyEtcd(name), 'corrupt');
const inDays = (days: number) => Date.now() + days * 86_400_000;
const kubeadmCluster = (name: string, days: number, kubeletDays: number) =>
  withKubeadmPki({ ...healthyCluster(name), scripts: scriptHashes() }, inDays(days), inDays(kubeletDays));
const lostQuorum = (name: string) => afterOutage(name, 'runs', 'lost', 'lost');
const withFault = (fault: PracticeFaultName) => (name: string) => {
  const cluster = { ...healthyEtcd(name), scripts: scriptHashes() };
  practiceFaults[fault].inject(cluster, 'master-1', new Date());
  return cluster;
};

function afterTotalLoss(name: string) {
  const cluster = withFault('master-reinstalled')(name);
  for (const node of ['master-0', 'master-2'])
    practiceFaults['master-reinstalled'].inject(cluster, node, new Date());
  return cluster;
}

/** Faults on simulated clusters, by runbook. The crash test requires that together they call every mutating activity. */
export const incidents: Record<string, Record<string, Incident>> = {
  ConfigurationRepair: { swap: { cluster: withFault('swap-on') } },
  ConfigurationRollback: {
    'edited file': { cluster: withFault('kubelet-config-edited') },
    rollback: { cluster: withFault('kubelet-config-edited'), abortAt: 'verifyRepair' },
  },
  AddressChange: { 'one of three': { cluster: withFault('master-address-change') } },
  MasterReplacement: {
    'another address': {
      cluster: withFault('master-reinstalled'),
      request: { node: 'master-1', replace: { with: '10.78.0.24' } },
      async afterwards({ name }, { pins: params }, client) {
        const guard = client.workflow.getHandle(`replaced/${name}/${params.runId}`);
        await guard.result();
        await recordHistory(guard, 'replaced-master-guard');
      },
    },
    'dead OpenShift master': { cluster: withFault('node-off'), request: { node: 'master-1', replace: {} } },
    'active machine set': {
      cluster: changed(withFault('node-off'), (cluster) => activateMachineSet(requireEtcd(cluster))),
      request: { node: 'master-1', replace: {} },
    },
    'failed join': { cluster: withFault('master-reinstalled'), abortAt: 'joinMaster' },
  },
  KubeletAuthRecovery: {
    'new bootstrap token': { cluster: brokenCluster },
    'relinked certificate': { cluster: changed(brokenCluster, (cluster) => (master(cluster).kept = true)) },
    'manual CSR': { cluster: changed(brokenCluster, (cluster) => (cluster.bootstrapSecret = false)) },
    'local CA': {
      cluster: (name) => ({ ...brokenCluster(name), scripts: scriptHashes(), platformName: 'kubeadm' }),
    },
    'leftover cluster-admin': {
      cluster: changed(healthyCluster, (cluster) => (master(cluster).lent = 'kubeconfig')),
    },
    'admin bootstrap': {
      cluster: changed(brokenCluster, (cluster) => (cluster.mayApprove = false)),
      request: { breakGlass: true },
    },
    rollback: { cluster: brokenCluster, abortAt: 'recordCsrs' },
  },
  ControlPlaneRebuild: {
    'total loss': { cluster: afterTotalLoss },
    rollback: { cluster: afterTotalLoss, abortAt: 'renewRestoredCertificates' },
  },
  NodeCertificates: { 'cluster was off': { cluster: (name) => afterLongShutdown(name, []) } },
  KubeletRestart: {
    'hung kubelet': {
      cluster: changed(clusterWithWorkers, (cluster) => (master(cluster).hangs = 'kubelet')),
    },
    'hung runtime': {
      cluster: changed(clusterWithWorkers, (cluster) => (master(cluster).hangs = 'runtime')),
    },
  },
  EtcdSpace: { 'full database': { cluster: (name) => fillEtcd(healthyEtcd(name)) } },
  EtcdRecovery: {
    'changed address': {
      cluster: (name) => changeMemberAddress(healthyEtcd(name, { kind: 'copies-gated' })),
    },
    'changed address, in place': {
      cluster: (name) => {
        const cluster = changeMemberAddress(healthyEtcd(name, { etcd: { inPlace: true } }));
        cluster.model.lag.machine = 'never';
        return cluster;
      },
    },
    rollback: { cluster: corruptMember, abortAt: 'quarantineEtcd' },
    'corrupt data': { cluster: corruptMember },
    'corrupt data on kubeadm': {
      cluster: changed(corruptMember, (cluster) => (cluster.platformName = 'kubeadm')),
    },
    'broken certificate': { cluster: (name) => breakMemberCertificate(healthyEtcd(name)) },
  },
  EtcdQuorumRestore: {
    'one survivor': { cluster: lostQuorum },
    'a master returns later': {
      cluster: (name) => afterOutage(name, 'runs', 'lost', 'off'),
      outcome: 'owed',
      afterwards(cluster, { pins: params }, client) {
        Object.assign(etcdMasterIn(cluster as TestEtcd, 'master-2'), { ssh: true, stopped: false });
        return client.workflow.result(guardWorkflowId(cluster.name, params.runId));
      },
    },
    rollback: { cluster: lostQuorum, abortAt: 'fenceMasters' },
  },
  StaticPodRevision: { 'failing installer': { cluster: withFault('installer-stuck') } },
  ControlPlaneCertificates: {
    'before expiry': { cluster: (name) => kubeadmCluster(name, 20, 200) },
    'after a long shutdown': {
      cluster: changed(
        (name) => kubeadmCluster(name, -30, -30),
        (cluster) => (cluster.apiReachable = false),
      ),
    },
  },
  Cleanup: {
    'temporary credential': {
      cluster: changed(healthyCluster, (cluster) => {
        const [node, runId] = [master(cluster), '0b1c2d3e4f50'];
        node.backups[runId] = { sha256: 'de'.repeat(32), kind: 'rejected' };
        node.restarts.push(`${runId}/1`);
        node.bootstrap = { sha256: '0a'.repeat(32), kind: 'temporary', by: runId };
      }),
    },
  },
};
