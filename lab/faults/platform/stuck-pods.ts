import { during } from '../../../lib/progress.ts';
import { create, listOf, remove } from '../../cluster/api/client.ts';
import type { PodObject } from '../../cluster/api/objects.ts';
import { IDLE } from '../../cluster/static-pods/pod.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { masterDeployment, TOLERATIONS } from '../../operator/pods/operator-pod.ts';
import { MACHINE_NAMESPACE } from '../../platform/machines.ts';
import type { Fault } from '../fault.ts';

const INSTALLERS = 'openshift-kube-controller-manager';
const METAL3 = `/apis/apps/v1/namespaces/${MACHINE_NAMESPACE}/deployments`;
const NOW = '?gracePeriodSeconds=0';
const WAIT_MS = 60_000;

export const installerPodPending: Fault = {
  name: 'installer-pod-pending',
  sentence: "An operator's installer pod is bound to the node, but the kubelet does not start it.",
  symptom:
    'installer-7-<node> in openshift-kube-controller-manager is Pending without a startTime, and no operator reports it. ' +
    'Break the kubelet first: a healthy kubelet would run the pod.',
  heal: 'Delete the pod.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: installer pod stuck in Pending`, async () => {
      if (!(await podNamed(lab, INSTALLERS, installer(node)))) {
        await lab.api.send('POST', podsOf(INSTALLERS), await installerPod(lab, node));
      }
      const what = `${installer(node)} Pending`;
      await waitUntil(what, () => isIgnored(lab, node), { withinMs: 20_000, signal });
    });
  },

  async healByForce(lab, node, { progress }) {
    await during(progress, `${node}: installer pod deleted`, () =>
      remove(lab.api, `${podsOf(INSTALLERS)}/${installer(node)}${NOW}`),
    );
  },
};

/**
 * The bare metal controller has one replica and the Recreate strategy, so during a rollout a pod that cannot terminate
 * blocks its successor. A pod that is only deleted would be replaced immediately.
 */
export const metal3Stuck: Fault = {
  name: 'metal3-stuck',
  sentence:
    'The metal3 deployment is restarted while its pod is on the node, and the kubelet does not terminate the pod.',
  symptom:
    'The pod stays Terminating indefinitely, and the deployment, which uses the Recreate strategy, creates no new ReplicaSet. ' +
    'Break the kubelet first: a healthy kubelet would terminate the pod.',
  heal: 'Delete the deployment and its pods.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: the metal3 pod is Terminating`, async () => {
      const { name } = await placeMetal3(lab, node, signal);
      const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
      await lab.api.send('PATCH', `${METAL3}/metal3`, { spec: { template: { metadata: { annotations } } } });
      const stuck = async () => (await metal3Pods(lab)).some(isStuckOn(node)) || 'no pod is Terminating';
      await waitUntil(`${name} Terminating`, stuck, { withinMs: 20_000, signal });
    });
  },

  async healByForce(lab, _node, { progress }) {
    await during(progress, 'metal3 is deleted', async () => {
      await remove(lab.api, `${METAL3}/metal3${NOW}`);
      for (const { metadata } of await metal3Pods(lab)) {
        await remove(lab.api, `${podsOf(MACHINE_NAMESPACE)}/${metadata.name}${NOW}`);
      }
    });
  },
};

/** Creates the deployment with its pod on this node. The other masters are cordoned until the pod is scheduled. */
async function placeMetal3(lab: Lab, node: string, signal?: AbortSignal): Promise<{ name: string }> {
  const others = lab.masters.filter((master) => master !== node);
  await create(lab.api, '/api/v1/namespaces', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: MACHINE_NAMESPACE },
  });
  await cordon(lab, others, true);
  try {
    await create(lab.api, METAL3, metal3Deployment(await anImage(lab)));
    let name = '';
    const bound = async () => {
      name = (await metal3Pods(lab)).find((pod) => pod.spec.nodeName === node)?.metadata.name ?? '';
      return name !== '' || 'no pod is bound to the node';
    };
    await waitUntil(`metal3 on ${node}`, bound, { withinMs: WAIT_MS, signal });
    return { name };
  } finally {
    await cordon(lab, others, false);
  }
}

/** The deployment that cluster-baremetal-operator creates, but with an idle container. */
function metal3Deployment(image: string): object {
  const labels = { app: 'metal3', 'k8s-app': 'metal3' };
  // Lets the lab schedule the pod on an unreachable node.
  const unreachable = { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoSchedule' };
  const metadata = { name: 'metal3', namespace: MACHINE_NAMESPACE, labels };
  return masterDeployment(metadata, {
    tolerations: [...TOLERATIONS, unreachable],
    containers: [
      { name: 'metal3-baremetal-operator', image, imagePullPolicy: 'IfNotPresent', command: IDLE },
    ],
  });
}

async function cordon(lab: Lab, nodes: readonly string[], unschedulable: boolean): Promise<void> {
  for (const node of nodes) await lab.api.send('PATCH', `/api/v1/nodes/${node}`, { spec: { unschedulable } });
}

function installer(node: string): string {
  return `installer-7-${node}`;
}

async function installerPod(lab: Lab, node: string): Promise<object> {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: installer(node), namespace: INSTALLERS, labels: { app: 'installer' } },
    spec: {
      nodeName: node,
      automountServiceAccountToken: false,
      priorityClassName: 'system-node-critical',
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
      containers: [
        {
          name: 'installer',
          image: await anImage(lab),
          imagePullPolicy: 'IfNotPresent',
          command: ['/bin/sh', '-c', 'echo nothing to install'],
        },
      ],
    },
  };
}

/** An image that every master has, since there is no registry. */
async function anImage(lab: Lab): Promise<string> {
  const pods = await listOf<PodObject>(lab.api, '/api/v1/namespaces/openshift-etcd/pods');
  const image = pods.find(({ metadata }) => /^etcd-master-\d$/.test(metadata.name))?.spec.containers?.[0]
    ?.image;
  if (image === undefined) throw new Error('no etcd pod found to take an image from');
  return image;
}

async function isIgnored(lab: Lab, node: string): Promise<true | string> {
  const pod = await podNamed(lab, INSTALLERS, installer(node));
  if (pod?.status?.phase === 'Pending' && pod.status.startTime === undefined) return true;
  return pod
    ? `the pod is ${pod.status?.phase}: the kubelet on ${node} has picked it up`
    : 'the pod does not exist';
}

function isStuckOn(node: string): (pod: PodObject) => boolean {
  return ({ metadata, spec }) => metadata.deletionTimestamp !== undefined && spec.nodeName === node;
}

async function metal3Pods(lab: Lab): Promise<PodObject[]> {
  const pods = await listOf<PodObject>(lab.api, podsOf(MACHINE_NAMESPACE));
  return pods.filter(({ metadata }) => metadata.labels?.['app'] === 'metal3');
}

async function podNamed(lab: Lab, namespace: string, name: string): Promise<PodObject | undefined> {
  const pods = await listOf<PodObject>(lab.api, podsOf(namespace));
  return pods.find(({ metadata }) => metadata.name === name);
}

function podsOf(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/pods`;
}
