import assert from 'node:assert/strict';
import { createHash, X509Certificate } from 'node:crypto';
import { lstatSync, readlinkSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { ApplicationFailure } from '@temporalio/common';
import type { NodeScriptName } from '../../../../domain/run/node-scripts.ts';
import { certificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { fakeNode, type FakeNode, kubeconfigText, nodeServer } from '../../support/fakes/node.ts';

const node = 'master-1';
const own = 'var/lib/kubelet/kubeconfig';
const pki = 'var/lib/kubelet/pki';
const runDirectory = 'var/lib/kubelet-recovery/kar-1';

function run(on: FakeNode, script: NodeScriptName, args: string[], input = '') {
  return on.transport.run({ node, script, runId: 'kar-1', args, input, timeoutMs: 30_000 });
}

async function backedUp(t: TestContext): Promise<FakeNode> {
  const on = fakeNode(t);
  await run(on, 'back-up-kubelet.sh', [node]);
  return on;
}

/** A certificate and key for this node. The API responds, but rejects the certificate until `accept` is called. */
async function ownPair(on: FakeNode): Promise<{ pem: string; key: string; accept: () => void }> {
  const { pem, key } = await certificate(`O=system:nodes, CN=system:node:${node}`);
  on.write('fake/http-6443', 'ok');
  const accept = () => on.write('fake/accepted-certificates', `${new X509Certificate(pem).serialNumber}\n`);
  return { pem, key, accept };
}

function makeCurrent(on: FakeNode, { pem, key }: { pem: string; key: string }): void {
  on.write(`${pki}/kubelet-client-2026-11-27.pem`, pem + key);
  symlinkSync('kubelet-client-2026-11-27.pem', join(on.root, pki, 'kubelet-client-current.pem'));
}

const restartsOf = (on: FakeNode) => on.calls().filter((call) => call.startsWith('systemctl restart')).length;

const hash = (text: string) => createHash('sha256').update(text).digest('hex');

describe('the KubeletAuthRecovery strategy scripts', { concurrency: 2 }, () => {
  it('create a key that never leaves the node, and reuse it', async (t) => {
    const on = await backedUp(t);
    const first = await run(on, 'make-kubelet-key.sh', [node]);
    const second = await run(on, 'make-kubelet-key.sh', [node]);
    assert.deepEqual([first['changed'], second['changed']], ['yes', 'no']);
    assert.equal(first['publicKeySha256'], second['publicKeySha256']);
    assert.doesNotMatch(JSON.stringify(first), /PRIVATE KEY/);
    const key = join(on.root, 'var/lib/kubelet-recovery/kar-1/own/key.pem');
    assert.equal(lstatSync(key).mode & 0o777, 0o600);
  });

  it('remove cluster-admin from the kubeconfig, and keep the bootstrap kubeconfig', async (t) => {
    const on = await backedUp(t);
    const admin = await certificate('O=system:masters, CN=system:admin');
    const data = Buffer.from(admin.pem).toString('base64');
    on.write(own, kubeconfigText(nodeServer, { 'client-certificate-data': data }));
    on.acceptTokens('rejected-token-of-before');
    const output = await run(on, 'withdraw-admin.sh', [node, 'bootstrap']);
    assert.equal(output['removed'], `/${own}`);
    assert.equal(on.has(own), false);
    assert.equal(on.has('etc/kubernetes/kubeconfig'), true);
  });

  it('remove partial copies of cluster-admin left by a killed run', async (t) => {
    const on = await backedUp(t);
    const partials = ['etc/kubernetes/kubeconfig.cpr-kar-1', `${own}.cpr-kar-1`];
    for (const partial of partials) on.write(partial, 'half of an admin kubeconfig');
    await run(on, 'restore-kubelet.sh', [node]);
    assert.deepEqual(
      partials.filter((partial) => on.has(partial)),
      [],
    );
    const other = await backedUp(t);
    const earlier = 'etc/kubernetes/kubeconfig.cpr-kar-0';
    other.write(earlier, 'half of an admin kubeconfig');
    const output = await run(other, 'withdraw-admin.sh', [node, 'bootstrap']);
    assert.deepEqual([output['removed'], other.has(earlier)], [`/${earlier}`, false]);
  });

  it('remove cluster-admin from the bootstrap kubeconfig only if this run installed it', async (t) => {
    const on = await backedUp(t);
    const admin = await certificate('O=system:masters, CN=system:admin');
    const data = Buffer.from(admin.pem).toString('base64');
    const temporary = kubeconfigText(nodeServer, { 'client-certificate-data': data });
    on.write(own, temporary);
    on.write('etc/kubernetes/kubeconfig', temporary);
    await assert.rejects(run(on, 'withdraw-admin.sh', [node, 'bootstrap']), fails('PreconditionFailed'));
    assert.equal(on.has(own), true);
    on.write(`${runDirectory}/installed`, `${hash(temporary)}\n`);
    on.acceptTokens(data);
    const output = await run(on, 'withdraw-admin.sh', [node, 'bootstrap']);
    assert.deepEqual([output['removed'], on.has(own)], [`/${own}`, false]);
  });

  it('do not assume that a file is free of cluster-admin when its certificate is unreadable', async (t) => {
    for (const shape of ['>-\n      %', "'%'"]) {
      const on = await backedUp(t);
      const admin = await certificate('O=system:masters, CN=system:admin');
      const data = Buffer.from(admin.pem).toString('base64');
      const temporary = kubeconfigText(nodeServer, { 'client-certificate-data': 'HERE' });
      on.write('etc/kubernetes/kubeconfig', temporary.replace('HERE', shape.replace('%', data)));
      on.write(`${runDirectory}/installed`, `${hash(on.read('etc/kubernetes/kubeconfig'))}\n`);
      await assert.rejects(run(on, 'conclude-run.sh', [node, 'healed']), fails('PreconditionFailed'));
    }
  });

  it('remove nothing that is not cluster-admin', async (t) => {
    const on = await backedUp(t);
    const output = await run(on, 'withdraw-admin.sh', [node, 'bootstrap']);
    assert.deepEqual([output['changed'], on.has(own)], ['no', true]);
  });

  it('remove files that the kubelet derived from temporary credentials when the run is aborted', async (t) => {
    const on = await backedUp(t);
    const before = on.read(own);
    const admin = await certificate('O=system:masters, CN=system:admin');
    const mine = await certificate('O=system:nodes, CN=system:node:master-1');
    const data = Buffer.from(admin.pem).toString('base64');
    const temporary = kubeconfigText(nodeServer, { 'client-certificate-data': data });
    on.write(own, temporary);
    on.write(`${runDirectory}/installed-kubeconfig`, `${hash(temporary)}\n`);
    on.write(`${pki}/kubelet-client-2026-11-27.pem`, admin.pem);
    on.write(`${pki}/kubelet-client-2026-11-01.pem`, mine.pem);
    symlinkSync('kubelet-client-2026-11-27.pem', join(on.root, pki, 'kubelet-client-current.pem'));
    await run(on, 'restore-kubelet.sh', [node]);
    await run(on, 'restore-kubelet.sh', [node]);
    assert.equal(on.read(own), before);
    assert.equal(on.has(`${pki}/kubelet-client-2026-11-27.pem`), false);
    assert.equal(on.has(`${pki}/kubelet-client-2026-11-01.pem`), true);
    assert.throws(() => lstatSync(join(on.root, pki, 'kubelet-client-current.pem')), { code: 'ENOENT' });
    const restarts = on.calls().filter((call) => call === 'systemctl restart --no-block kubelet');
    assert.equal(restarts.length, 1);
  });

  it('do not restart the kubelet on abort if no temporary credential was installed', async (t) => {
    const on = await backedUp(t);
    await run(on, 'restore-kubelet.sh', [node]);
    assert.equal(on.calls().includes('systemctl restart --no-block kubelet'), false);
  });

  it('install only admin kubeconfigs from the OpenShift directory', async (t) => {
    const on = await backedUp(t);
    const args = [node, '/etc/kubernetes/kubeconfig', hash('x'), 'kubeconfig', 'missing'];
    await assert.rejects(run(on, 'install-admin.sh', args), fails('NodeScriptFailed'));
  });

  it('link only the approved file, and only a kubelet’s client certificate', async (t) => {
    const on = await backedUp(t);
    const file = '/var/lib/kubelet/pki/kubelet-client-2026.pem';
    on.write(file.slice(1), 'changed since');
    await assert.rejects(
      run(on, 'relink-certificate.sh', [node, '/etc/shadow', hash('x')]),
      fails('NodeScriptFailed'),
    );
    await assert.rejects(
      run(on, 'relink-certificate.sh', [node, file, hash('x')]),
      fails('PreconditionFailed'),
    );
  });

  it('link no certificate that the API server does not accept as the node’s', async (t) => {
    const on = await backedUp(t);
    const pair = await ownPair(on);
    const file = `/${pki}/kubelet-client-2026-11-27.pem`;
    on.write(file.slice(1), pair.pem + pair.key);
    const args = [node, file, hash(pair.pem + pair.key)];
    await assert.rejects(run(on, 'relink-certificate.sh', args), /HTTP 401 for its own Node/);
    assert.equal(on.has(`${pki}/kubelet-client-current.pem`), false);
    pair.accept();
    assert.equal((await run(on, 'relink-certificate.sh', args))['changed'], 'yes');
    assert.equal(readlinkSync(join(on.root, pki, 'kubelet-client-current.pem')), join(on.root, file));
  });

  it('install no certificate that the API server does not accept as the node’s', async (t) => {
    const on = await backedUp(t);
    const pair = await ownPair(on);
    on.write(`${runDirectory}/own/key.pem`, pair.key);
    const publicKey = new X509Certificate(pair.pem).publicKey.export({ type: 'spki', format: 'pem' });
    const args = [node, hash(publicKey)];
    await assert.rejects(run(on, 'install-certificate.sh', args, pair.pem), /HTTP 401 for its own Node/);
    assert.equal(on.has(`${pki}/kubelet-client-current.pem`), false);
    pair.accept();
    assert.equal((await run(on, 'install-certificate.sh', args, pair.pem))['changed'], 'yes');
    assert.equal(on.has(`${pki}/kubelet-client-current.pem`), true);
  });

  it('do not restart a kubelet whose certificate is rejected, and report that nothing was started', async (t) => {
    const on = await backedUp(t);
    const pair = await ownPair(on);
    makeCurrent(on, pair);
    const restart = () => run(on, 'restart-kubelet.sh', [node, '1', 'none', 'certificate']);
    await assert.rejects(restart(), (error: ApplicationFailure) => {
      assert.deepEqual([error.type, error.details], ['PreconditionFailed', [{ unbegun: true }]]);
      return true;
    });
    assert.deepEqual([restartsOf(on), on.has(`${runDirectory}/restart-1`)], [0, false]);
    pair.accept();
    assert.equal((await restart())['changed'], 'yes');
    assert.equal(restartsOf(on), 1);
    // A repeated attempt neither restarts nor rechecks.
    on.write('fake/accepted-certificates', '');
    assert.equal((await restart())['changed'], 'no');
  });

  it('do not restart a kubelet while no API server responds', async (t) => {
    const on = await backedUp(t);
    makeCurrent(on, await certificate(`O=system:nodes, CN=system:node:${node}`));
    const restart = (means: string) => run(on, 'restart-kubelet.sh', [node, '1', 'none', means]);
    await assert.rejects(restart('certificate'), fails('OutcomeUnknown'));
    on.write('fake/api-down', 'dial tcp 10.0.0.1:6443: connect: connection refused');
    await assert.rejects(restart('bootstrap'), fails('OutcomeUnknown'));
    assert.equal(restartsOf(on), 0);
  });

  it('do not restart a kubelet whose bootstrap credential is rejected', async (t) => {
    const on = await backedUp(t);
    const restart = () => run(on, 'restart-kubelet.sh', [node, '1', 'none', 'bootstrap']);
    await assert.rejects(restart(), fails('PreconditionFailed'));
    assert.equal(restartsOf(on), 0);
    on.acceptTokens('rejected-token-of-before');
    assert.equal((await restart())['changed'], 'yes');
  });

  it('remove cluster-admin only if the API server accepts the certificate of the kubelet', async (t) => {
    const on = await backedUp(t);
    const pair = await ownPair(on);
    makeCurrent(on, pair);
    const admin = await certificate('O=system:masters, CN=system:admin');
    const data = Buffer.from(admin.pem).toString('base64');
    on.write(own, kubeconfigText(nodeServer, { 'client-certificate-data': data }));
    await assert.rejects(run(on, 'withdraw-admin.sh', [node, 'certificate']), (error: ApplicationFailure) => {
      assert.deepEqual([error.type, error.details], ['PreconditionFailed', [{ unbegun: true }]]);
      return true;
    });
    assert.equal(on.has(own), true);
    pair.accept();
    await run(on, 'withdraw-admin.sh', [node, 'certificate']);
    assert.equal(on.has(own), false);
  });
});
