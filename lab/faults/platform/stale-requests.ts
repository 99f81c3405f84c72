import { Agent } from 'node:https';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
import { during } from '../../../lib/progress.ts';
import { type Api, create, listOf, openApi, remove } from '../../cluster/api/client.ts';
import { CSRS } from '../../cluster/api/signing-requests.ts';
import { pairOf, SERVER_CA } from '../../cluster/certificates/cluster-pki.ts';
import type { Lab } from '../../handle.ts';
import type { Fault } from '../fault.ts';
import { clientRequest } from '../shared/client-request.ts';

const NODES = 200;
const CSRS_PER_NODE = 10;
const CONCURRENCY = 16;
const MARK = 'lab.test/stale-requests';
const LONG_AGO = '2026-01-02T03:04:05Z';
/** Start of the unused range above the lab's own addresses. */
const FIRST_ADDRESS = 30;

export const nodesWithStaleRequests: Fault = {
  name: 'nodes-with-stale-requests',
  sentence: `${NODES} worker nodes are permanently gone and left ${NODES * CSRS_PER_NODE} stale CSRs.`,
  symptom:
    'kubectl get csr lists pages of Pending CSRs that look like those of real kubelets; the Nodes are Unknown, and ' +
    'their addresses are unreachable.',
  heal: 'Delete these Nodes and CSRs.',

  break: (lab, _node, { progress, signal }) =>
    withClients(lab, async ({ admin, bootstrapper }) => {
      const { subnet } = lab.settings;
      const names = Array.from({ length: NODES }, (_, index) => `gone-${String(index).padStart(3, '0')}`);
      const addNode = (name: string) =>
        makeNode(admin, name, `${subnet}.${FIRST_ADDRESS + names.indexOf(name)}`);
      await during(progress, `${NODES} Nodes without a machine`, () => forEach(names, addNode, signal));
      const submit = (name: string) => submitCsrs(bootstrapper, name);
      await during(progress, `${NODES * CSRS_PER_NODE} CSRs`, () => forEach(names, submit, signal));
    }),

  healByForce: (lab, _node, { progress, signal }) =>
    withClients(lab, async ({ admin }) => {
      for (const path of [CSRS, '/api/v1/nodes']) {
        const marked = await listOf(admin, `${path}?labelSelector=${encodeURIComponent(MARK)}`);
        await during(progress, `${marked.length} objects deleted from ${path}`, () =>
          forEach(marked, ({ metadata }) => remove(admin, `${path}/${metadata.name}`), signal),
        );
      }
    }),
};

interface Clients {
  admin: Api;
  bootstrapper: Api;
}

/** Reuses connections, because thousands of TLS handshakes would take longer than the requests. */
async function withClients({ pki, settings }: Lab, work: (callers: Clients) => Promise<void>): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: CONCURRENCY });
  const open = (user: string) => openApi(settings, pki.read(SERVER_CA), pairOf(pki, user), { agent });
  try {
    await work({ admin: open('admin'), bootstrapper: open('node-bootstrapper') });
  } finally {
    agent.destroy();
  }
}

/** Creates a Node that has been Unknown for months. */
async function makeNode(api: Api, name: string, address: string): Promise<void> {
  const labels = { 'node-role.kubernetes.io/worker': '', 'kubernetes.io/hostname': name, [MARK]: '' };
  await create(api, '/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name, labels } });
  const since = { lastHeartbeatTime: LONG_AGO, lastTransitionTime: LONG_AGO };
  const message = 'Kubelet stopped posting node status.';
  const ready = { type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown', message, ...since };
  const addresses = [
    { type: 'InternalIP', address },
    { type: 'Hostname', address: name },
  ];
  await api.send('PATCH', `/api/v1/nodes/${name}/status`, { status: { conditions: [ready], addresses } });
}

async function submitCsrs(api: Api, node: string): Promise<void> {
  // A node's CSRs share one key: the difference is hard to detect, and generating 2,000 keys is slow.
  const request = await clientRequest(node, { labels: { [MARK]: '' } });
  for (let made = 0; made < CSRS_PER_NODE; made++) await api.send('POST', CSRS, request);
}

function forEach<T>(items: T[], work: (item: T) => Promise<void>, signal?: AbortSignal): Promise<void> {
  return forEachConcurrently(items, CONCURRENCY, async (item) => {
    signal?.throwIfAborted();
    await work(item);
  });
}
