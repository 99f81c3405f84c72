import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { backUpKubelet } from '../../../activities/cluster/kubelet/back-up.ts';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import { isFailure } from '../../../activities/common/failure.ts';
import type { NodeTransport } from '../../../activities/connections/node/transport.ts';
import { claimsOf } from '../../../activities/kubelet-auth-recovery/bootstrap-file.ts';
import {
  installBootstrapCredential,
  installDurableBootstrap,
} from '../../../activities/kubelet-auth-recovery/install-bootstrap.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { bootstrapRequester } from '../../../domain/cluster/kubelet/names.ts';
import { token } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { fakeCluster, type FakeCluster } from '../support/fakes/cluster.ts';
import { fakeNode, type FakeNode, nodeCa, nodeServer } from '../support/fakes/node.ts';
import { stubTransport } from '../support/stub-transport.ts';

const file = 'etc/kubernetes/kubeconfig';
const { signal } = new AbortController();
const ref = { cluster: 'fake', node: 'master-1', runId: 'run-1', scripts: scriptHashes() };
const parameters = { ...ref, server: nodeServer, caSha256: hashOf(nodeCa) };

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

interface Fixture {
  cluster: FakeCluster;
  node: FakeNode;
  expected: string;
}

/** A node with a rejected bootstrap token, after backup. New tokens are accepted unless `accepts` is false. */
async function setUp(t: TestContext, accepts = true): Promise<Fixture> {
  const cluster = await fakeCluster(t);
  const node = fakeNode(t);
  const expected = hashOf(node.read(file));
  await backUpKubelet({ cluster: cluster.connection, transport: node.transport, signal }, ref);
  cluster.interfere = ({ path }) => {
    // The API on the node accepts a token as soon as it is issued.
    if (accepts && path.endsWith('/token'))
      queueMicrotask(() => node.acceptTokens(...cluster.minted, cluster.durableToken));
    return undefined;
  };
  if (accepts) node.acceptTokens(cluster.durableToken);
  return { cluster, node, expected };
}

function install({ cluster, node, expected }: Fixture, change = {}) {
  const input = { ...parameters, expectedBootstrapSha256: expected, ...change };
  return installBootstrapCredential(
    { cluster: cluster.connection, transport: node.transport, signal },
    input,
  );
}

function finalize({ cluster, node }: Fixture) {
  return installDurableBootstrap(
    { cluster: cluster.connection, transport: node.transport, signal },
    parameters,
  );
}

describe('installBootstrapCredential', { concurrency: 4 }, () => {
  it('replaces the rejected token with a new node-bootstrapper token', async (t) => {
    const fixture = await setUp(t);
    const done = await install(fixture);
    assert.equal(done.changed, true);
    assert.equal(done.sha256, hashOf(fixture.node.read(file)));
    assert.match(fixture.node.read(file), new RegExp(fixture.cluster.minted[0] ?? 'none'));
    assert.match(fixture.node.read(file), new RegExp(nodeServer));
  });

  it('accepts Unauthorized as a response from the right API server, because TLS was verified', async (t) => {
    const fixture = await setUp(t);
    fixture.node.write('fake/readyz', 'error: You must be logged in to the server (Unauthorized)');
    assert.equal((await install(fixture)).changed, true);
  });

  it('creates only one token per run', async (t) => {
    const fixture = await setUp(t);
    await install(fixture);
    const again = await install(fixture);
    assert.equal(again.changed, false);
    assert.equal(fixture.cluster.minted.length, 1);
  });
});

/** The output of `read-bootstrap.sh` for that node, after the backup. */
const incident = {
  server: nodeServer,
  caSha256: hashOf(nodeCa),
  ca: Buffer.from(nodeCa).toString('base64'),
  tlsServerName: '',
  proved: 'yes',
  sha256: hashOf('the rejected one'),
  ours: 'no',
  accepted: 'no',
  now: String(Math.floor(Date.now() / 1000)),
};
const inAMinute = String(Math.floor(Date.now() / 1000) + 60);
const expiringSoon = {
  ours: 'yes',
  accepted: 'yes',
  expires: inAMinute,
  bootstrapServer: nodeServer,
  bootstrapCaSha256: hashOf(nodeCa),
};

function nodeReporting(output: Record<string, string>): { transport: NodeTransport; written: string[] } {
  const written: string[] = [];
  const transport = stubTransport(async ({ script, input = '' }) => {
    if (script === 'read-bootstrap.sh') return { ...incident, ...output };
    written.push(input);
    return { sha256: hashOf(input), changed: 'yes' };
  });
  return { transport, written };
}

describe('installBootstrapCredential, depending on the node state', { concurrency: 4 }, () => {
  const cases: {
    name: string;
    output: Record<string, string>;
    type?: 'PreconditionFailed' | 'OutcomeUnknown';
    minted: number;
  }[] = [
    { name: 'creates a token if the current one is rejected', output: {}, minted: 1 },
    {
      name: 'creates a new token if the token of this run expires in a minute',
      output: expiringSoon,
      minted: 1,
    },
    {
      name: 'refuses a server other than the approved one',
      output: { server: 'https://other:6443' },
      type: 'PreconditionFailed',
      minted: 0,
    },
    {
      name: 'refuses a CA other than the approved one',
      output: { caSha256: hashOf('x') },
      type: 'PreconditionFailed',
      minted: 0,
    },
    {
      name: 'refuses a file that changed after approval',
      output: { sha256: hashOf('x') },
      type: 'PreconditionFailed',
      minted: 0,
    },
    {
      name: 'refuses a server whose certificate is not signed by that CA',
      output: {
        proved: 'no',
        postconditionDetail: 'tls: failed to verify certificate: x509: unknown authority',
      },
      type: 'PreconditionFailed',
      minted: 0,
    },
    {
      name: 'reports an unknown outcome if the server is unreachable',
      output: { proved: 'no', postconditionDetail: 'connection refused' },
      type: 'OutcomeUnknown',
      minted: 0,
    },
    {
      name: 'reports an unknown outcome for invalid output',
      output: { proved: '' },
      type: 'OutcomeUnknown',
      minted: 0,
    },
  ];
  for (const { name, output, type, minted } of cases) {
    it(name, async (t) => {
      const cluster = await fakeCluster(t);
      const { transport, written } = nodeReporting(output);
      const input = { ...parameters, expectedBootstrapSha256: incident.sha256 };
      const installing = installBootstrapCredential(
        { cluster: cluster.connection, transport, signal },
        input,
      );
      if (type === undefined) assert.equal((await installing).changed, true);
      else await assert.rejects(installing, fails(type));
      assert.equal(cluster.minted.length, minted);
      assert.equal(written.length, minted);
    });
  }
});

describe('tokens from the API', { concurrency: 4 }, () => {
  it('are created again if the response was lost', async (t) => {
    const cluster = await fakeCluster(t);
    const { transport, written } = nodeReporting({});
    const input = { ...parameters, expectedBootstrapSha256: incident.sha256 };
    const attempt = () =>
      installBootstrapCredential({ cluster: cluster.connection, transport, signal }, input);
    cluster.interfere = ({ path }) => (path.endsWith('/token') ? 'after' : undefined);
    await assert.rejects(attempt(), fails('ApiUnreachable'));
    cluster.interfere = () => undefined;
    assert.equal((await attempt()).changed, true);
    assert.equal(cluster.minted.length, 2);
    assert.equal(written.length, 1);
  });

  it('are not used as durable tokens if they expire or belong to another account', async (t) => {
    const cluster = await fakeCluster(t);
    const { transport, written } = nodeReporting(expiringSoon);
    const otherAccount = 'system:serviceaccount:kube-system:clusterrole-aggregation-controller';
    const expiring = token({ sub: bootstrapRequester, exp: 4e9 });
    for (const wrong of [expiring, token({ sub: otherAccount }), 'abcdef.0123456789abcdef', '']) {
      cluster.durableToken = wrong;
      const finalizing = installDurableBootstrap(
        { cluster: cluster.connection, transport, signal },
        parameters,
      );
      await assert.rejects(finalizing, fails('PreconditionFailed'));
    }
    assert.deepEqual(written, []);
  });
});

describe('installDurableBootstrap', { concurrency: 4 }, () => {
  it('replaces the short-lived token with the non-expiring one, once', async (t) => {
    const fixture = await setUp(t);
    await install(fixture);
    assert.equal((await finalize(fixture)).changed, true);
    assert.match(fixture.node.read(file), new RegExp(fixture.cluster.durableToken));
    assert.equal((await finalize(fixture)).changed, false);
  });

  it('does not replace a file that this run did not install', async (t) => {
    const fixture = await setUp(t);
    await assert.rejects(finalize(fixture), fails('PreconditionFailed'));
  });
});

describe('activity output', () => {
  it('contains no token in results, errors or evidence', async (t) => {
    const fixture = await setUp(t);
    const seen: string[] = [];
    seen.push(JSON.stringify(await install(fixture)));
    seen.push(JSON.stringify(await finalize(fixture)));
    seen.push(JSON.stringify(await observeNode(fixture.node.transport, 'master-1', { signal })));
    seen.push(fixture.node.calls().join('\n'));
    fixture.cluster.interfere = ({ path }) =>
      path.endsWith('/token')
        ? { status: 400, body: { message: `bad: ${fixture.cluster.minted[0]}` } }
        : undefined;
    fixture.node.write(file, 'changed');
    const error = await install(fixture, { expectedBootstrapSha256: hashOf('changed') }).catch(
      (caught: unknown) => caught,
    );
    assert.ok(isFailure(error, 'PreconditionFailed'));
    assert.ok(error instanceof Error);
    seen.push(JSON.stringify(error), error.stack ?? '', error.message);
    for (const secret of [...fixture.cluster.minted, fixture.cluster.durableToken]) {
      const parts = secret.split('.');
      for (const text of seen) {
        assert.ok(!text.includes(parts[1] ?? secret), `token claims appear in ${text.slice(0, 200)}`);
        assert.ok(!text.includes(parts[2] ?? secret), `a token signature appears in ${text.slice(0, 200)}`);
      }
    }
  });
});

describe('the claims of a token', () => {
  const cases: [string, string, ReturnType<typeof claimsOf>][] = [
    ['durable', token({ sub: 'x' }), { subject: 'x' }],
    ['short-lived', token({ sub: 'x', exp: 5 }), { subject: 'x', expires: 5 }],
    [
      'with a non-numeric expiry',
      token({ sub: 'x', exp: 'later' as unknown as number }), // deliberately not a number
      { subject: 'x', expires: 0 },
    ],
    ['a kubeadm bootstrap token', 'abcdef.0123456789abcdef', undefined],
    ['malformed', 'a.b.c', undefined],
    ['empty', '', undefined],
  ];
  for (const [name, text, expected] of cases) {
    it(name, () => assert.deepEqual(claimsOf(text), expected));
  }
});
