import { clusterViewOf } from '../../../domain/cluster/etcd/assessment/cluster-view.ts';
import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import type { DataHash } from '../../../domain/run/etcd/postconditions.ts';
import type { EtcdPlan } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { certificatesFor, etcdMaster, healthyCluster, knownValue, podOf } from './observations.ts';

const newMemberId = 'a3f1c2d4e5b60718';

/** The cluster after a replacement: a new member with the old name at the new address. */
export function replaced({ pins: params }: Pick<EtcdPlan, 'pins'>): EtcdObservation {
  const { node, addresses, member } = params.target;
  const [address = ''] = addresses;
  const observation = healthyCluster();
  const old = knownValue(etcdMaster(observation, node).view.self).memberId;
  const id = member && params.strategy !== 'replace' ? member.id : newMemberId;
  const wasAt = knownValue(etcdMaster(observation, node).node).internalIps[0] ?? '';
  const text = JSON.stringify(observation.masters).replaceAll(old, id).replaceAll(wasAt, address);
  observation.masters = JSON.parse(text);
  etcdMaster(observation, node).certificates = known(
    { secrets: certificatesFor(node, addresses), inAllCerts: certificatesFor(node, addresses) },
    '',
  );
  const operator = knownValue(observation.operator);
  operator.latestAvailableRevision = 5;
  for (const one of operator.nodeStatuses) one.currentRevision = 5;
  for (const { name } of observation.masters) podOf(observation, name).revision = 5;
  return observation;
}

/** The `hashkv` results when all members have the same data at one revision. */
export function sameHashes(observation: EtcdObservation): DataHash[] {
  return clusterViewOf(observation).members.map(({ id }) => ({
    memberId: id,
    revision: 80_100,
    compactRevision: 79_000,
    hash: '3147921938',
  }));
}
