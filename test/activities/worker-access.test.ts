import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { classify, failure } from '../../activities/common/failure.ts';
import { withNode } from '../../activities/common/worker-access.ts';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { sshArguments } from '../../activities/connections/node/ssh-transport.ts';
import { fails } from './support/failures.ts';
import { fakeApi } from './support/fakes/api.ts';
import { clusterWith } from './support/fakes/node.ts';
import { stubTransport } from './support/stub-transport.ts';

const worker = {
  metadata: { name: 'worker-1', labels: { 'node-role.kubernetes.io/worker': '' } },
  status: {
    addresses: [
      { type: 'Hostname', address: 'worker-1' },
      { type: 'InternalIP', address: '10.0.0.31' },
      { type: 'InternalIP', address: 'fd00::31' },
    ],
  },
};

const withLabel = (label: string) => ({
  ...worker,
  metadata: { name: 'worker-1', labels: { [label]: '' } },
});
const withAddress = (address: string) => ({
  ...worker,
  status: { addresses: [{ type: 'InternalIP', address }] },
});

/** Runs one script on node `name`, whose Node is `object`, and returns the transport settings that were used. */
async function runOnNode(
  t: Parameters<typeof fakeApi>[0],
  name: string,
  object: object | undefined,
  { change = {}, error }: { change?: Partial<ClusterConnection>; error?: Error } = {},
) {
  const api = await fakeApi(t, () =>
    object
      ? { body: object }
      : { status: 404, body: { kind: 'Status', reason: 'NotFound', details: { name, kind: 'nodes' } } },
  );
  const cluster = { ...clusterWith('master-1', api.kubeconfig), ...change };
  const ran: { masters: object; node: string; approved: object | undefined; ssh: string[] }[] = [];
  const access = {
    inventory: () => cluster,
    transportOf: (of: ClusterConnection) =>
      stubTransport((call) => {
        const { address } = of.masters[call.node]!;
        const ssh = sshArguments(of, { name: call.node, address }, 'socket', { command: 'true' });
        ran.push({ masters: of.masters, node: call.node, approved: call.approved, ssh });
        return error === undefined ? Promise.resolve({}) : Promise.reject(error);
      }),
  };
  const scripts = { 'observe-kubelet.sh': 'a'.repeat(64) };
  await new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') }).run(() =>
    withNode(access, { cluster: 'fake', node: name, scripts }, ({ transport }) =>
      transport.run({ node: name, script: 'observe-kubelet.sh', runId: 'run-1' }),
    ),
  );
  return { ran, calls: api.calls };
}

describe('withNode', () => {
  it('reaches a worker node at its InternalIP, with the SSH settings of a master and its own host key', async (t) => {
    const { ran } = await runOnNode(t, 'worker-1', worker);
    assert.equal(ran.length, 1);
    const [{ masters, approved, ssh }] = ran as [(typeof ran)[0]];
    assert.deepEqual(masters, { 'worker-1': { address: '10.0.0.31' } });
    assert.deepEqual(approved, { 'observe-kubelet.sh': 'a'.repeat(64) });
    assert.deepEqual(ssh.slice(-3), ['--', 'master-1', 'true']);
    for (const option of ['HostName=10.0.0.31', 'HostKeyAlias=worker-1', 'StrictHostKeyChecking=yes'])
      assert.ok(ssh.includes(option), option);
  });

  it('reaches a master from the inventory without calling the API', async (t) => {
    const { ran, calls } = await runOnNode(t, 'master-1', undefined);
    assert.deepEqual(ran[0]?.masters, { 'master-1': { address: '10.0.0.12' } });
    assert.deepEqual(calls, []);
  });

  for (const [what, object, type, message] of [
    ['does not exist', undefined, 'UnknownNode', /has no Node worker-1/],
    [
      'is a master missing from the inventory',
      withLabel('node-role.kubernetes.io/master'),
      'UnknownNode',
      /master .*inventory of fake/,
    ],
    ['is an arbiter', withLabel('node-role.kubernetes.io/arbiter'), 'UnknownNode', /is an arbiter/],
    ['has no address', { ...worker, status: {} }, 'NodeUnreachable', /no valid InternalIP/],
    ['has a command as its address', withAddress('$(reboot)'), 'NodeUnreachable', /no valid InternalIP/],
  ] as const)
    it(`refuses a node that ${what}`, async (t) => {
      await assert.rejects(runOnNode(t, 'worker-1', object), fails(type, message));
    });

  it('does not reach a worker node through pods', async (t) => {
    const change = { nodeAccess: 'pod' } as const;
    await assert.rejects(
      runOnNode(t, 'worker-1', worker, { change }),
      fails('NodeUnreachable', /only masters/),
    );
  });

  it('reports an unknown host key as unreachable, and explains how to add the key', async (t) => {
    const error = classify(failure('NodeUnreachable', 'worker-1 is unreachable'), {
      reason: 'HostKeyUnknown',
    });
    const expected = fails(
      'NodeUnreachable',
      /`ssh-keyscan -t ed25519 10\.0\.0\.31`, compare it .* add it to known_hosts/,
    );
    await assert.rejects(runOnNode(t, 'worker-1', worker, { error }), expected);
  });
});
