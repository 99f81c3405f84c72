import { conditionsMentioning } from '../../cluster/kubelet/classification/consequences.ts';
import { isHostHealthy } from '../../cluster/kubelet/classification/ruled-out.ts';
import { missingMirrorPods } from '../../cluster/kubelet/mirror-pods.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { span } from '../../pages/markdown.ts';
import { seesEtcdMembers } from '../../platform/installation.ts';
import type { Occurrence } from '../definition.ts';

/** A short summary of the impact of a failed kubelet. The evidence has the details. */
export function impactSummary(
  master: MasterObservation,
  observation: Observation,
): Pick<Occurrence, 'consequences' | 'working'> {
  const working = healthyComponents(observation);
  const kubelet = valueOf(master.kubelet);
  if (kubelet && isHostHealthy({ master, kubelet, observation }))
    working.push(`disk and network of ${master.name}`);
  return { consequences: consequences(master, observation), working };
}

/** Ordered by how soon users notice them. */
function consequences(master: MasterObservation, { at, platform }: Observation): string[] {
  const { name, node, operatorPods } = master;
  const status = valueOf(node);
  const gaps = missingMirrorPods(master).length;
  const waiting = valueOf(operatorPods)?.unacknowledged.length ?? 0;
  const degraded = new Set(
    conditionsMentioning(name, platform.operators).map(({ kind }) => operatorNames[kind]),
  );
  const since = span(status?.readySince, at);
  const duration = since === '' ? '' : ` (${since})`;
  const verb = gaps === 1 ? 'is' : 'are';
  return [
    status && status.ready !== 'True' ? `Node ${name} is NotReady${duration}` : '',
    gaps > 0 ? `${gaps} of its static pods ${verb} missing from the API` : '',
    waiting > 0 ? `${waiting} of its installer pods cannot start` : '',
    degraded.size > 0 ? `degraded: ${[...degraded].join(', ')}` : '',
  ].filter((text) => text !== '');
}

/** Names as shown by `oc get clusteroperators`. */
export const operatorNames = {
  etcd: 'etcd',
  kubeapiserver: 'kube-apiserver',
  kubecontrollermanager: 'kube-controller-manager',
  kubescheduler: 'kube-scheduler',
} as const;

/** Lists healthy control plane components. `fault` excludes a faulty component whose health check may still pass. */
export function healthyComponents(observation: Observation, fault?: 'etcd'): string[] {
  const { api, masters } = observation;
  const allHealthy = (part: 'etcd' | 'apiServer') =>
    masters.every((master) => valueOf(master[part])?.healthy);
  const isEtcdHealthy = fault !== 'etcd' && seesEtcdMembers(observation) && allHealthy('etcd');
  return [
    isEtcdHealthy ? `etcd (${masters.length} of ${masters.length} healthy)` : '',
    allHealthy('apiServer') ? 'API servers' : '',
    api.known && api.value.through === undefined ? 'API endpoint' : '',
  ].filter((text) => text !== '');
}
