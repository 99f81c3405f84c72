import type { ContainerState, EtcdMaster, EtcdPod } from '../../../domain/cluster/etcd/observation.ts';
import type { MasterObservation } from '../../../domain/cluster/observation.ts';
import { type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import type { Layout } from '../../../domain/platform/platform.ts';
import type { GatheredObservation } from '../gathered-observation.ts';
import { condition, objectFile, type ObjectFile } from './objects.ts';

type Pod = { metadata: { namespace: string; name: string } };

/** The static pods, in one list per namespace, and the masters' Machines. */
export function namespacedFiles({ observation, etcd }: GatheredObservation): ObjectFile[] {
  const { layout } = platformOf(observation);
  const pods = observation.masters.flatMap((master) => podsOn(master, layout, etcd?.masters));
  const lists = Map.groupBy(pods, ({ metadata }) => metadata.namespace);
  return [
    ...[...lists].map(([namespace, items]): ObjectFile => [
      `namespaces/${namespace.replaceAll(/[^\w-]/g, '_')}/core/pods.yaml`,
      { apiVersion: 'v1', items, kind: 'PodList', metadata: {} },
    ]),
    ...(etcd?.masters ?? []).flatMap(machineFile),
  ];
}

function podsOn(
  { name: node, mirrorPods }: MasterObservation,
  layout: Layout,
  etcdMasters: EtcdMaster[] = [],
): Pod[] {
  const own = etcdMasters.find(({ name }) => name === node);
  const etcd = own && etcdPod(node, own.pod, layout);
  const mirrors = (valueOf(mirrorPods) ?? []).map(
    ({ namespace, name, uid, configHash, phase, ready, statusTime, terminating }) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        annotations: { 'kubernetes.io/config.mirror': configHash },
        ...(terminating ? { deletionTimestamp: '' } : {}),
        name,
        namespace,
        uid,
      },
      spec: { nodeName: node },
      status: { conditions: [condition('Ready', ready)], phase, startTime: statusTime },
    }),
  );
  if (!etcd) return mirrors;
  const mirror = mirrors.find(({ metadata }) => metadata.name === etcd.metadata.name);
  const whole = {
    ...etcd,
    metadata: { ...mirror?.metadata, ...etcd.metadata },
    status: { ...mirror?.status, ...etcd.status },
  };
  return [...mirrors.filter((one) => one !== mirror), whole];
}

function etcdPod(node: string, reading: Reading<EtcdPod>, { etcdNamespace, etcdSelector }: Layout) {
  const pod = valueOf(reading);
  if (pod?.state !== 'present') return undefined;
  const labels = Object.fromEntries(
    etcdSelector.split(',').map((label) => label.split('=') as [string, string]),
  );
  const isReady = pod.containers.every(({ ready, reason }) => ready || reason === 'Completed');
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      labels: { ...labels, revision: String(pod.revision) },
      ...(pod.terminating ? { deletionTimestamp: '' } : {}),
      name: `etcd-${node}`,
      namespace: etcdNamespace,
      uid: pod.uid,
    },
    spec: {
      containers: [{ env: Object.entries(pod.env).map(([name, value]) => ({ name, value })), name: 'etcd' }],
      nodeName: node,
    },
    status: {
      conditions: [condition('Ready', isReady)],
      containerStatuses: pod.containers.map(containerStatus),
      podIPs: pod.podIps.map((ip) => ({ ip })),
    },
  };
}

function containerStatus({ name, ready, state, reason, restarts, lastTermination }: ContainerState) {
  const states = {
    running: { running: {} },
    waiting: { waiting: { reason } },
    terminated: { terminated: lastTermination ?? { exitCode: 0, reason } },
  };
  const lastState = lastTermination && state !== 'terminated' ? { terminated: lastTermination } : undefined;
  return { lastState, name, ready, restartCount: restarts, state: states[state] };
}

function machineFile({ name: node, machine }: EtcdMaster): ObjectFile[] {
  const seen = valueOf(machine);
  if (seen?.state !== 'present') return [];
  const { name, phase, addresses, deleting, quorumHook } = seen;
  const hook = { name: 'EtcdQuorumOperator', owner: 'clusteroperator/etcd' };
  const content = {
    metadata: { ...(deleting ? { deletionTimestamp: '' } : {}), name, namespace: 'openshift-machine-api' },
    spec: { lifecycleHooks: { preDrain: quorumHook ? [hook] : [] } },
    status: {
      addresses: addresses.map((address) => ({ address, type: 'InternalIP' })),
      nodeRef: { name: node },
      phase,
    },
  };
  return [objectFile('machine.openshift.io/v1beta1', 'Machine', content)];
}
