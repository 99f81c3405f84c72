import type { EtcdHost, EtcdMaster, EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import {
  certificatesFor,
  condition,
  crashLooping,
  etcdMaster,
  healthyCluster,
  knownValue,
  podOf,
  replaceCondition,
} from './observations.ts';

export { crashLooping } from './observations.ts';

/** Faults to apply to a healthy cluster. Each function modifies the given observation and returns it. */

/** The member does not respond, and no other member can reach it. */
export function memberDown(observation: EtcdObservation, name: string): EtcdObservation {
  const master = etcdMaster(observation, name);
  const id = knownValue(master.view.self).memberId;
  const source = `etcdctl on ${name}`;
  const why = 'context deadline exceeded';
  master.view = {
    self: unknown(why, source),
    members: unknown(why, source),
    status: unknown(why, source),
    read: known({ healthy: false, detail: why }, source),
    reach: unknown(why, source),
    alarms: unknown(why, source),
  };
  for (const { view } of othersOf(observation, name)) {
    if (!view.reach.known) continue;
    for (const seen of view.reach.value) {
      if (seen.memberId === id) Object.assign(seen, { healthy: false, detail: 'connection refused' });
    }
  }
  activateQuorumGuard(observation);
  return observation;
}

/** The condition as operators 4.18 and later report it. */
function activateQuorumGuard(observation: EtcdObservation): void {
  const operator = knownValue(observation.operator);
  const message =
    'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy';
  replaceCondition(operator, condition('RevisionControllerDegraded', 'True', 'SyncError', message));
}

/** The node came back with a new address, and its Machine was updated. */
export function addressChanged(
  name = 'master-2',
  to = '10.78.0.23',
  observation: EtcdObservation = healthyCluster(),
): EtcdObservation {
  const master = etcdMaster(observation, name);
  memberDown(observation, name);
  knownValue(master.node).internalIps = [to];
  const machine = knownValue(master.machine);
  if (machine.state === 'present') machine.addresses = [to];
  podOf(observation, name).podIps = [to];
  // Without a rollout, a current operator renews the certificates within 22 s.
  master.certificates = known(
    { secrets: certificatesFor(name, [to]), inAllCerts: certificatesFor(name, [to]) },
    'GET secrets in openshift-etcd',
  );
  return observation;
}

/** The address is unchanged but the data is gone, so etcd exits on every start. */
export function dataLost(
  name = 'master-2',
  observation: EtcdObservation = healthyCluster(),
): EtcdObservation {
  const host = failing(name, observation);
  host.data.state = 'empty';
  host.log.dataDestroyed = 4;
  return observation;
}

export function dataCorrupt(
  name = 'master-2',
  observation: EtcdObservation = healthyCluster(),
): EtcdObservation {
  const host = failing(name, observation);
  host.data.faults = ['the WAL failed its integrity check'];
  host.log.dataCorrupt = 4;
  return observation;
}

export function certificateBroken(
  name = 'master-2',
  observation: EtcdObservation = healthyCluster(),
): EtcdObservation {
  const host = failing(name, observation);
  host.certificates = { state: 'key-mismatch', detail: 'private key does not match public key' };
  host.log.certificateUnusable = 4;
  return observation;
}

/** Makes the member crash-loop, and returns its host so that the caller can add the cause. */
function failing(name: string, observation: EtcdObservation): EtcdHost {
  memberDown(observation, name);
  crashLooping(observation, name);
  return knownValue(etcdMaster(observation, name).host);
}

/** The member was removed by the operator, a person or this run. */
export function memberRemoved(observation: EtcdObservation, name = 'master-2'): EtcdObservation {
  const index = observation.masters.findIndex((one) => one.name === name);
  for (const { view } of othersOf(observation, name)) {
    if (view.members.known) view.members.value.splice(index, 1);
    if (view.reach.known) view.reach.value.splice(index, 1);
  }
  return observation;
}

function othersOf(observation: EtcdObservation, name: string): EtcdMaster[] {
  return observation.masters.filter((one) => one.name !== name);
}
