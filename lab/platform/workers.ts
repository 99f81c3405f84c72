import { type Api, create, listOf, remove } from '../cluster/api/client.ts';
import { seconds } from '../operator/rules/conditions.ts';
import type { Loop } from './loops.ts';

const NODES = '/api/v1/nodes';
const WORKER = 'node-role.kubernetes.io/worker';
/** Labels fake Nodes, which have no machine or kubelet. */
const FAKE_NODE_LABEL = 'lab.test/played';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
/** A kubelet's lease duration. */
const LEASE_SECONDS = 40;

/** Creates a fake worker node that exists only in the API. `workerLeases` renews its lease in place of a kubelet. */
export async function makeCordonedWorker(api: Api, name: string): Promise<void> {
  await create(api, NODES, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { [WORKER]: '', [FAKE_NODE_LABEL]: '', 'kubernetes.io/hostname': name } },
    spec: { unschedulable: true },
  });
  const now = seconds(new Date());
  const ready = {
    type: 'Ready',
    status: 'True',
    reason: 'KubeletReady',
    message: 'kubelet is posting ready status',
    lastHeartbeatTime: now,
    lastTransitionTime: now,
  };
  await api.send('PATCH', `${NODES}/${name}/status`, { status: { conditions: [ready] } });
}

export async function removeWorker(api: Api, name: string): Promise<void> {
  await remove(api, `${NODES}/${name}`);
  await remove(api, `${LEASES}/${name}`);
}

/** Renews the lease of every fake worker node, so that its Node stays Ready. */
export function workerLeases(): Loop {
  return {
    name: 'workers',
    everyMs: 10_000,
    async step({ lab: { api }, now }) {
      for (const { metadata } of await listOf(
        api,
        `${NODES}?labelSelector=${encodeURIComponent(FAKE_NODE_LABEL)}`,
      )) {
        const { name } = metadata;
        // Lease timestamps have microsecond precision.
        const renewTime = now.toISOString().replace('Z', '000Z');
        const spec = { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime };
        await create(api, LEASES, {
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          metadata: { name },
          spec,
        });
        await api.send('PATCH', `${LEASES}/${name}`, { spec });
      }
    },
  };
}
