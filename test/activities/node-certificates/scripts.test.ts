import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { bootstrapRequester } from '../../../domain/cluster/kubelet/names.ts';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { certificate, token } from '../support/certificates.ts';
import { nodeSubject, pemOf, pki, put } from '../support/credentials.ts';
import { fails } from '../support/failures.ts';
import { bootstrapFile, fakeNode, type FakeNode } from '../support/fakes/node.ts';

const durable = token({ sub: bootstrapRequester });
const expired = { notAfter: new Date(Date.now() - 86_400_000) };

/** A node whose kubelet has an expired certificate and a valid bootstrap credential. */
async function waitingNode(t: TestContext): Promise<FakeNode> {
  const node = fakeNode(t);
  put(node, 'kubelet-client-old.pem', pemOf(await certificate(nodeSubject, expired)));
  link(node, 'kubelet-client-old.pem');
  node.write('etc/kubernetes/kubeconfig', bootstrapFile(durable));
  node.acceptTokens(durable);
  node.write('fake/http-6443', 'ok');
  return node;
}

function link(node: FakeNode, file: string): void {
  const current = join(node.root, pki, 'kubelet-client-current.pem');
  rmSync(current, { force: true });
  symlinkSync(file, current);
}

function run(node: FakeNode, script: NodeScriptName, ...args: string[]) {
  return node.transport.run({ node: 'master-1', script, runId: 'run-1', args: ['master-1', ...args] });
}

const restart = (node: FakeNode, attempt = '1', seen = 'invocation-0') =>
  run(node, 'restart-waiting-kubelet.sh', attempt, seen);
const restartsOf = (node: FakeNode) =>
  node.calls().filter((call) => call.startsWith('systemctl restart')).length;

describe('await-certificate.sh', { concurrency: 2 }, () => {
  it('returns when the kubelet has a new valid certificate', async (t) => {
    const node = await waitingNode(t);
    const before = await run(node, 'await-certificate.sh', 'client', 'none', '0');
    const given = await certificate(nodeSubject);
    const waiting = run(node, 'await-certificate.sh', 'client', before['clientSerial']!, '30');
    put(node, 'kubelet-client-new.pem', pemOf(given));
    link(node, 'kubelet-client-new.pem');
    const after = await waiting;
    assert.equal(after['clientSerial'], `serial=${new X509Certificate(given.pem).serialNumber}`);
    assert.equal(after['clientPem'], given.pem.trim());
    assert.doesNotMatch(JSON.stringify(after), /PRIVATE/);
  });

  it('reports whether a kubelet without a certificate can request one', async (t) => {
    const node = await waitingNode(t);
    const check = () => run(node, 'await-certificate.sh', 'client', 'none', '0');
    assert.equal((await check())['bootstrap'], 'yes');
    node.acceptTokens('another');
    assert.equal((await check())['bootstrap'], 'rejected');
    put(node, 'kubelet-client-new.pem', pemOf(await certificate(nodeSubject)));
    link(node, 'kubelet-client-new.pem');
    assert.equal((await check())['bootstrap'], undefined);
  });

  it('keeps waiting with an expired certificate, until the timeout', async (t) => {
    const node = await waitingNode(t);
    const before = await run(node, 'await-certificate.sh', 'client', 'none', '1');
    assert.match(before['clientSerial']!, /^serial=/);
  });

  it('reports a kubelet as serving only if it responds over TLS', async (t) => {
    const node = await waitingNode(t);
    assert.equal((await run(node, 'await-certificate.sh', 'serving', 'none', '0'))['serves'], 'no');
    node.write('fake/http-10250', 'Unauthorized');
    assert.equal((await run(node, 'await-certificate.sh', 'serving', 'none', '0'))['serves'], 'yes');
    for (const address of ['10.0.0.12', '[fd00::12]']) {
      node.write('fake/address-10250', address);
      assert.equal(
        (await run(node, 'await-certificate.sh', 'serving', 'none', '0'))['serves'],
        'yes',
        address,
      );
    }
  });
});

describe('restart-waiting-kubelet.sh', { concurrency: 2 }, () => {
  it('restarts the kubelet once per attempt', async (t) => {
    const node = await waitingNode(t);
    assert.equal((await restart(node))['changed'], 'yes');
    const [, invocation = ''] = /InvocationID=(.*)/.exec(node.read('fake/unit')) ?? [];
    assert.equal((await restart(node))['changed'], 'no');
    assert.equal((await restart(node, '1', invocation))['changed'], 'no');
    assert.equal(restartsOf(node), 1);
    assert.equal((await restart(node, '2', invocation))['changed'], 'yes');
    assert.equal(restartsOf(node), 2);
  });

  it('restarts the kubelet if the previous script was killed before calling systemctl', async (t) => {
    const node = await waitingNode(t);
    node.write('run/control-plane-recovery/waiting-run-1-1', 'invocation-0\n');
    assert.equal((await restart(node))['changed'], 'yes');
  });

  it('skips a kubelet that received its certificate in the meantime', async (t) => {
    const node = await waitingNode(t);
    put(node, 'kubelet-client-new.pem', pemOf(await certificate(nodeSubject)));
    link(node, 'kubelet-client-new.pem');
    assert.equal((await restart(node))['changed'], 'no');
    assert.equal(restartsOf(node), 0);
  });

  it('refuses if the API server rejects the bootstrap credential', async (t) => {
    const node = await waitingNode(t);
    node.acceptTokens('another');
    await assert.rejects(
      restart(node),
      fails('PreconditionFailed', /does not accept \/etc\/kubernetes\/kubeconfig/),
    );
    assert.equal(restartsOf(node), 0);
  });
});
