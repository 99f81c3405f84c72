import {
  etcdMasterIn,
  type EtcdModel,
  type EtcdModelOptions,
  withEtcd,
} from '../../../../activities/simulator/etcd/state.ts';
import { defaultEtcdPolicy, type EtcdPolicy, type Policy } from '../../../../domain/run/policy/policy.ts';
import { etcdScripts } from '../../../support/etcd/decisions.ts';
import { spaceScriptHashes } from '../../../support/etcd/space.ts';
import { healthyCluster, type TestCluster } from '../state.ts';

export { etcdMasterIn } from '../../../../activities/simulator/etcd/state.ts';
export { fillEtcd } from '../../../../activities/simulator/faults.ts';

export type TestEtcd = TestCluster & EtcdModel;

/** Disables all waits; a test enables the ones it needs. */
const quickEtcdPolicy: EtcdPolicy = {
  ...defaultEtcdPolicy,
  seenForMs: 0,
  operatorGraceMs: 0,
  rollOutStandstillMs: 0,
};

interface TestEtcdOptions extends EtcdModelOptions {
  policy?: Partial<Policy>;
  etcd?: Partial<EtcdPolicy>;
}

/** Three healthy masters, settled at revision 2. */
export function healthyEtcd(name: string, options: TestEtcdOptions = {}): TestEtcd {
  const { policy, etcd, ...model } = options;
  const cluster = healthyCluster(name, { reobserveEveryMs: 200, ...policy });
  const [node] = Object.values(cluster.nodes);
  if (model.masters)
    cluster.nodes = Object.fromEntries(model.masters.map((master) => [master, structuredClone(node!)]));
  const scripts = { ...cluster.scripts, ...spaceScriptHashes, ...etcdScripts };
  return withEtcd({ ...cluster, scripts, etcd: { ...quickEtcdPolicy, ...etcd } }, model);
}

// Each of these injects a fault into a healthy model and returns the model.
export function changeMemberAddress(cluster: TestEtcd, name = 'master-2', to = '10.78.0.23'): TestEtcd {
  etcdMasterIn(cluster, name).address = to;
  return cluster;
}

export function damageMemberData(
  cluster: TestEtcd,
  data: 'lost' | 'corrupt' = 'lost',
  name = 'master-2',
): TestEtcd {
  etcdMasterIn(cluster, name).data = data;
  return cluster;
}

export function breakMemberCertificate(cluster: TestEtcd, name = 'master-2'): TestEtcd {
  etcdMasterIn(cluster, name).files = 'key-mismatch';
  return cluster;
}
