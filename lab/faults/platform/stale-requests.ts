import { Agent } from 'node:https';
import { type Api, create, openApi, remove } from '../../cluster/api/client.ts';
import { CSRS } from '../../cluster/api/signing-requests.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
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
      const nodes = names.map(
        (name, index) => () => makeNode(admin, name, `${subnet}.${FIRST_ADDRESS + index}`),
      );
      await during(progress, `${NODES} Nodes without a machine`, () => runConcurrently(nodes, signal));
      const requests = names.map((name) => () => submitCsrs(bootstrapper, name));
      await during(progress, `${NODES * CSRS_PER_NODE} CSRs`, () => runConcurrently(requests, signal));
    }),

  healByForce: (lab, _node, { progress, signal }) =>
    withClients(lab, async ({ admin }) => {
      for (const path of [CSRS, '/api/v1/nodes']) {
        const marked = await admin.get<List>(`${path}?labelSelector=${encodeURIComponent(MARK)}`);
        const names = marked.items.map(({ metadata }) => metadata.name);
        const deletions = names.map((name) => () => remove(admin, `${path}/${name}`));
        await during(progress, `${names.length} objects deleted from ${path}`, () =>
          runConcurrently(deletions, signal),
        );
      }
    }),
};

interface List {
  items: { metadata: { name: string } }[];
}

interface Clients {
  admin: Api;
  bootstrapper: Api;
}

/** Reuses connections, because thousands of TLS handshakes would take longer than the requests. */
async function withClients({ pki, settings }: Lab, work: (callers: Clients) => Promise<void>): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: CONCURRENCY });
  const open = (user: string) => {
    const credential = { cert: pki.read(`${user}.crt`), key: pki.read(`${user}.key`) };
    return openApi(settings, pki.read('kube-apiserver-server-ca.crt'), credential, agent);
  };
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

async function runConcurrently(
  work: readonly (() => Promise<void>)[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const left = [...work];
  const one = async () => {
    for (let next = left.shift(); next; next = left.shift()) {
      signal?.throwIfAborted();
      await next();
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, one));
}
