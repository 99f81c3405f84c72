import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { failure } from '../../../activities/common/failure.ts';
import type { ClusterConnection } from '../../../activities/connections/cluster.ts';
import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';
import { examineKubelets } from '../../../activities/kubelet-restart/examine-kubelets.ts';
import { restartRuntime, restartStalledKubelet } from '../../../activities/kubelet-restart/restart.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { fakeApi, refused } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../support/stub-transport.ts';

const { signal } = new AbortController();
const masters = { 'master-0': { address: '10.0.0.11' }, 'master-1': { address: '10.0.0.12' } };

function nodeObject(name: string, ready: string, address = '10.0.0.31') {
  const role = name.split('-')[0] ?? '';
  return {
    metadata: { name, labels: { [`node-role.kubernetes.io/${role}`]: '' } },
    spec: { unschedulable: name === 'worker-1' },
    status: { conditions: [{ type: 'Ready', status: ready }], addresses: [{ type: 'InternalIP', address }] },
  };
}

/** A cluster with these Nodes. `answer` provides script output; by default every node is unreachable. */
async function clusterOf(
  t: TestContext,
  nodes: object[] | 'silent',
  answer: (call: NodeScriptCall) => Promise<Record<string, string>> = (call) =>
    Promise.reject(failure('NodeUnreachable', `${call.node} is unreachable via ssh`)),
) {
  const api = await fakeApi(t, ({ path }) => {
    if (nodes === 'silent') return refused(503, 'the server is currently unable to handle the request');
    const named = nodes.find((node) =>
      path.endsWith(`/nodes/${(node as { metadata: { name: string } }).metadata.name}`),
    );
    return { body: named ?? { kind: 'NodeList', items: nodes } };
  });
  const cluster: ClusterConnection = { ...clusterWith('master-0', api.kubeconfig), masters };
  const called: NodeScriptCall[] = [];
  const transport = stubTransport((call) => {
    called.push(call);
    return answer(call);
  });
  const access = { inventory: () => cluster, transportOf: () => transport };
  return { access, clusterAccess: { cluster, transport, signal }, called };
}

describe('examineKubelets', () => {
  const nodes = [
    nodeObject('master-0', 'True'),
    nodeObject('master-1', 'Unknown'),
    nodeObject('worker-0', 'True'),
    nodeObject('worker-1', 'Unknown'),
    nodeObject('worker-2', 'False', 'not an address'),
  ];

  it('examines every master, and worker nodes that are not Ready', async (t) => {
    const { access, clusterAccess, called } = await clusterOf(t, nodes);
    const { nodes: seen, notExamined } = await examineKubelets(access, clusterAccess, { cluster: 'fake' });
    assert.deepEqual(
      seen.map(({ name, isMaster, cordoned, ready }) => [name, isMaster, cordoned, ready]),
      [
        ['master-0', true, false, 'True'],
        ['master-1', true, false, 'Unknown'],
        ['worker-1', false, true, 'Unknown'],
        ['worker-2', false, false, 'False'],
      ],
    );
    assert.deepEqual(called.map(({ node }) => node).toSorted(), ['master-0', 'master-1', 'worker-1']);
    assert.equal(notExamined, 0);
    const last = seen.at(-1)?.kubelet;
    assert.match(last?.known === false ? last.why : '', /no valid InternalIP/);
  });

  it('counts the worker nodes over its limit', async (t) => {
    const workers = Array.from({ length: 11 }, (_, index) => nodeObject(`worker-${index}`, 'Unknown'));
    const { access, clusterAccess } = await clusterOf(t, workers);
    const seen = await examineKubelets(access, clusterAccess, { cluster: 'fake' });
    assert.deepEqual([seen.nodes.length, seen.notExamined], [2 + 8, 3]);
  });

  it('inspects the masters while the API cannot list Nodes, and says so', async (t) => {
    const { access, clusterAccess, called } = await clusterOf(t, 'silent');
    const { nodesUnread } = await examineKubelets(access, clusterAccess, { cluster: 'fake' });
    assert.equal(nodesUnread?.source, 'GET nodes');
    assert.deepEqual(
      called.map(({ node }) => node),
      ['master-0', 'master-1'],
    );
  });

  it('examines only the named node, Ready or not', async (t) => {
    const { access, clusterAccess, called } = await clusterOf(t, nodes);
    await examineKubelets(access, clusterAccess, { cluster: 'fake', node: 'worker-0' });
    assert.deepEqual(
      called.map(({ node, script }) => [node, script]),
      [['worker-0', 'examine-kubelet.sh']],
    );
  });
});

describe('restarting a master’s kubelet', () => {
  const run = { cluster: 'fake', node: 'master-0', runId: 'kr-1', scripts: scriptHashes(), attempt: 1 };
  const restarted = { changed: 'yes', stacks: 'yes', started: 'Sun 2026-11-22 20:45:00 UTC' };

  /** The health argument that the restart script receives when the other master reports `output`. */
  async function healthArgument(
    t: TestContext,
    output: Record<string, string> | Error,
    failedMasters: string[] = [],
  ): Promise<string | undefined> {
    const { clusterAccess, called } = await clusterOf(t, [], ({ script }) => {
      if (script === 'restart-stalled-kubelet.sh') return Promise.resolve(restarted);
      return output instanceof Error ? Promise.reject(output) : Promise.resolve(healthyOutput(output));
    });
    const { sentence } = await restartStalledKubelet(clusterAccess, { ...run, failedMasters });
    assert.match(sentence, /stack traces/);
    return called.find(({ script }) => script === 'restart-stalled-kubelet.sh')?.args?.[2];
  }

  it('also checks the other masters before restarting the runtime', async (t) => {
    const { clusterAccess, called } = await clusterOf(t, []);
    await assert.rejects(restartRuntime(clusterAccess, run));
    assert.match(called.at(-1)?.args?.[2] ?? '', /could not check the health of master-1/);
  });

  it('skips only the masters that the plan lists as failed', async (t) => {
    const down = { 'health.etcd.code': '000 exit 28' };
    assert.equal(await healthArgument(t, down, ['master-1']), 'well');
    assert.match((await healthArgument(t, down, ['master-2']))!, /master-1 is not healthy/);
  });

  it('passes the health of the other masters to the script', async (t) => {
    assert.equal(await healthArgument(t, {}), 'well');
    const down = await healthArgument(t, { 'health.etcd.code': '000 exit 28' });
    assert.equal(down, 'the etcd member on master-1 is not healthy: no response within 3 s');
    const api = await healthArgument(t, {
      'health.api.code': '500',
      'health.api.body': '[+]ping ok\n[-]etcd failed\n[+]po',
    });
    assert.match(api ?? '', /API server on master-1 .*HTTP 500: \[-\]etcd failed$/);
    const gone = await healthArgument(t, failure('NodeUnreachable', 'no route'));
    assert.equal(gone, 'could not check the health of master-1: no route');
  });
});
