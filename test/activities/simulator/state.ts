import * as simulator from '../../../activities/simulator/state.ts';
import {
  defaultEtcdPolicy,
  defaultPolicy,
  type EtcdPolicy,
  type Policy,
} from '../../../domain/run/policy/policy.ts';
import { scripts } from '../../support/observations.ts';

export { nodeIn, type SimulatedNode } from '../../../activities/simulator/state.ts';

/** A simulated cluster with its inventory settings. */
export interface TestCluster extends simulator.SimulatedCluster {
  policy: Policy;
  etcd: EtcdPolicy;
}

/** Short enough for a test, in the same proportions as the defaults. */
const quickPolicy: Policy = {
  ...defaultPolicy,
  approvals: 'open',
  gateDeadlineMs: 300_000,
  remindEveryMs: 120_000,
  reobserveEveryMs: 60_000,
  soakMs: 0,
};

export function healthyCluster(name: string, policy: Partial<Policy> = {}): TestCluster {
  return {
    ...simulator.healthyCluster(name, scripts),
    policy: { ...quickPolicy, ...policy },
    etcd: defaultEtcdPolicy,
  };
}

export function brokenCluster(name: string, policy: Partial<Policy> = {}, node = 'master-1'): TestCluster {
  const cluster = healthyCluster(name, policy);
  simulator.breakKubelet(cluster, node);
  return cluster;
}
