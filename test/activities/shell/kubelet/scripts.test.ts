import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { chmodSync, readdirSync, statSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { NodeScriptName } from '../../../../domain/run/node-scripts.ts';
import { certificate, token } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import {
  bootstrapFile,
  fakeNode,
  type FakeNode,
  kubeconfigText,
  nodeServer,
} from '../../support/fakes/node.ts';

const node = 'master-1';
const runId = 'kar-7f3a-master-1';
const backup = `var/lib/kubelet-recovery/${runId}`;
const present = 'etc/kubernetes/kubeconfig';
const pem = 'var/lib/kubelet/pki/kubelet-client-current.pem';
const newToken = token({
  sub: 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper',
  exp: 4e9,
});

function run(on: FakeNode, script: NodeScriptName, args: string[] = [node], input = '') {
  return on.transport.run({ node, script, runId, args, input, timeoutMs: 30_000 });
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

async function backedUp(t: TestContext): Promise<FakeNode> {
  const on = fakeNode(t);
  await run(on, 'back-up-kubelet.sh');
  return on;
}

const concurrency = 4;

function restarts(on: FakeNode): number {
  return on.calls().filter((call) => call.startsWith('systemctl restart')).length;
}

/** A node after the backup, with the new bootstrap kubeconfig installed. */
async function installed(t: TestContext, change?: (on: FakeNode) => void): Promise<FakeNode> {
  const on = fakeNode(t);
  change?.(on);
  await run(on, 'back-up-kubelet.sh');
  on.acceptTokens(newToken);
  const expected = on.has(present) ? hashOf(on.read(present)) : 'missing';
  await run(on, 'install-bootstrap.sh', [node, expected], bootstrapFile(newToken));
  return on;
}

describe('back-up-kubelet.sh', { concurrency }, () => {
  it('copies the credentials with their hashes, readable only by root', async (t) => {
    const on = fakeNode(t);
    const output = await run(on, 'back-up-kubelet.sh');
    assert.equal(output['changed'], 'yes');
    assert.equal(output['directory'], `/${backup}`);
    assert.equal(output['manifestSha256'], hashOf(on.read(`${backup}/manifest.sha256`)));
    assert.equal(on.read(`${backup}/bootstrap-kubeconfig`), on.read(present));
    assert.equal(statSync(join(on.root, backup)).mode & 0o777, 0o700);
  });

  it('does not change an existing backup', async (t) => {
    const on = await backedUp(t);
    on.write(present, bootstrapFile('something newer'));
    const output = await run(on, 'back-up-kubelet.sh');
    assert.equal(output['changed'], 'no');
    assert.match(on.read(`${backup}/bootstrap-kubeconfig`), /rejected-token-of-before/);
  });

  it('refuses a backup that does not match its own manifest', async (t) => {
    const on = await backedUp(t);
    on.write(`${backup}/bootstrap-kubeconfig`, 'tampered');
    await assert.rejects(run(on, 'back-up-kubelet.sh'), fails('NodeScriptFailed'));
  });

  it('records which files were absent, so that a restore can remove new ones', async (t) => {
    const on = fakeNode(t);
    unlinkSync(join(on.root, present));
    await run(on, 'back-up-kubelet.sh');
    assert.equal(on.read(`${backup}/absent`), 'bootstrap-kubeconfig\n');
  });

  it('puts no admin credential into a backup', async (t) => {
    const on = fakeNode(t);
    const admin = await certificate('O=system:masters, CN=system:admin');
    const data = Buffer.from(admin.pem).toString('base64');
    on.write(present, kubeconfigText(nodeServer, { 'client-certificate-data': data }));
    await run(on, 'back-up-kubelet.sh');
    assert.equal(on.has(`${backup}/bootstrap-kubeconfig`), false);
    assert.equal(on.read(`${backup}/not-copied`), 'bootstrap-kubeconfig\n');
    assert.equal(on.has(`${backup}/kubeconfig`), true, 'the others are copied');
  });

  it('makes no backup when it cannot read a certificate', async (t) => {
    const on = fakeNode(t);
    on.write(present, '-----BEGIN CERTIFICATE-----\nbm90IHJlYWxseQ==\n-----END CERTIFICATE-----\n');
    await assert.rejects(run(on, 'back-up-kubelet.sh'), fails('PreconditionFailed'));
    assert.deepEqual(readdirSync(join(on.root, 'var/lib/kubelet-recovery')), []);
  });

  it('refuses a host with a different node name', async (t) => {
    const on = fakeNode(t);
    on.unit({ Environment: 'KUBELET_NODE_NAME=master-2' });
    await assert.rejects(run(on, 'back-up-kubelet.sh'), /is named 'master-2', not 'master-1'/);
    assert.equal(on.has('var/lib/kubelet-recovery'), false);
  });

  it('reports an unknown outcome instead of waiting indefinitely for a held lock', async (t) => {
    const on = fakeNode(t);
    on.write('bin/flock', '#!/bin/sh\nexit 1\n');
    chmodSync(join(on.root, 'bin/flock'), 0o755);
    await assert.rejects(run(on, 'back-up-kubelet.sh'), fails('OutcomeUnknown'));
  });
});

describe('install-bootstrap.sh', { concurrency }, () => {
  it('replaces only the approved file, once, readable only by root', async (t) => {
    const on = await backedUp(t);
    on.acceptTokens(newToken);
    const content = bootstrapFile(newToken).trimEnd();
    const args = [node, hashOf(on.read(present))];
    const output = await run(on, 'install-bootstrap.sh', args, content);
    assert.equal(output['changed'], 'yes');
    assert.equal(on.read(present), content);
    assert.equal(output['sha256'], hashOf(content));
    assert.equal(statSync(join(on.root, present)).mode & 0o777, 0o600);
    assert.equal((await run(on, 'install-bootstrap.sh', args, content))['changed'], 'no');
  });

  it('checks the token with curl, never as an argument, and accepts a rejection as final', async (t) => {
    const on = await backedUp(t);
    on.write('fake/http-6443', 'ok');
    const install = () =>
      run(on, 'install-bootstrap.sh', [node, hashOf(on.read(present))], bootstrapFile(newToken));
    await assert.rejects(install(), /new credential: Unauthorized/);
    on.acceptTokens(newToken);
    assert.equal((await install())['changed'], 'yes');
    assert.match(on.read('fake/arguments'), /^(curl -q -K \S+\n){2}$/);
  });

  it('replaces its own earlier file with a newer one', async (t) => {
    const on = await backedUp(t);
    const newer = token({ sub: 'x', exp: 5e9 });
    on.acceptTokens(newToken, newer);
    const before = hashOf(on.read(present));
    await run(on, 'install-bootstrap.sh', [node, before], bootstrapFile(newToken));
    const output = await run(on, 'install-bootstrap.sh', [node, before], bootstrapFile(newer));
    assert.equal(output['changed'], 'yes');
  });

  const untouched: {
    name: string;
    prepare: (on: FakeNode) => void;
    type: 'PreconditionFailed' | 'NodeScriptFailed' | 'OutcomeUnknown';
  }[] = [
    {
      name: 'it changed after approval',
      prepare: (on) => on.write(present, 'newer'),
      type: 'PreconditionFailed',
    },
    {
      name: 'the API rejects the new credential',
      prepare: (on) => on.acceptTokens('another'),
      type: 'NodeScriptFailed',
    },
    {
      name: 'the API is unreachable',
      prepare: (on) => on.write('fake/api-down', 'connection refused'),
      type: 'OutcomeUnknown',
    },
  ];
  for (const { name, prepare, type } of untouched) {
    it(`keeps the file if ${name}`, async (t) => {
      const on = await backedUp(t);
      on.acceptTokens(newToken);
      const expected = hashOf(on.read(present));
      prepare(on);
      const before = on.read(present);
      const installing = run(on, 'install-bootstrap.sh', [node, expected], bootstrapFile(newToken));
      await assert.rejects(installing, fails(type));
      assert.equal(on.read(present), before);
      assert.deepEqual(readdirSync(join(on.root, 'etc/kubernetes')).sort(), ['kubeconfig', 'manifests']);
    });
  }

  it('does nothing before this run has a backup', async (t) => {
    const on = fakeNode(t);
    on.acceptTokens(newToken);
    const installing = run(
      on,
      'install-bootstrap.sh',
      [node, hashOf(on.read(present))],
      bootstrapFile(newToken),
    );
    await assert.rejects(installing, fails('PreconditionFailed'));
  });
});

describe('restart-kubelet.sh', { concurrency }, () => {
  it('restarts once per attempt, however often it is called', async (t) => {
    const on = await backedUp(t);
    assert.equal((await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']))['changed'], 'yes');
    const again = await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    assert.equal(again['changed'], 'no');
    assert.equal(again['started'], 'Sun 2026-11-22 20:45:00 UTC');
    assert.equal(restarts(on), 1);
    await run(on, 'restart-kubelet.sh', [node, '2', 'none', 'none']);
    assert.equal(restarts(on), 2);
  });

  it('restarts when an earlier attempt died just before its restart', async (t) => {
    const on = await backedUp(t);
    on.write(`${backup}/restart-1`, 'invocation-0\n');
    assert.equal((await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']))['changed'], 'yes');
    assert.equal(restarts(on), 1);
  });

  it('restarts although systemd silently refuses any more starts', async (t) => {
    const on = await backedUp(t);
    on.write('fake/starts-used-up', '');
    assert.equal((await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']))['changed'], 'yes');
  });

  it('does not restart a kubelet that has restarted in the meantime', async (t) => {
    const on = await backedUp(t);
    on.write(`${backup}/restart-1`, 'an-older-invocation\n');
    assert.equal((await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']))['changed'], 'no');
    assert.equal(restarts(on), 0);
  });

  it('waits for a start that is in progress', async (t) => {
    const on = await backedUp(t);
    on.write(`${backup}/restart-1`, 'an-older-invocation\n');
    on.unit({ ActiveState: 'activating', SubState: 'start' });
    const restarting = run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    setTimeout(() => on.unit({ ActiveState: 'active', SubState: 'running' }), 500);
    assert.equal((await restarting)['changed'], 'no');
    assert.equal(restarts(on), 0);
  });

  it('moves an unusable client certificate to quarantine', async (t) => {
    const on = await backedUp(t);
    const dated = 'kubelet-client-2026-11-22-10-00-00.pem';
    on.write(`var/lib/kubelet/pki/${dated}`, '');
    on.write('var/lib/kubelet/pki/kubelet-server-current.pem', '');
    symlinkSync(dated, join(on.root, pem));
    await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    assert.deepEqual(readdirSync(join(on.root, 'var/lib/kubelet/pki')), ['kubelet-server-current.pem']);
    assert.deepEqual(
      readdirSync(join(on.root, `${backup}/quarantine/restart-1`)).sort(),
      [dated, 'kubelet-client-current.pem'].sort(),
    );
  });

  it('leaves a usable client certificate where it is', async (t) => {
    const on = await backedUp(t);
    const good = await certificate('O=system:nodes, CN=system:node:master-1');
    on.write('var/lib/kubelet/pki/kubelet-client-1.pem', good.pem + good.key);
    symlinkSync('kubelet-client-1.pem', join(on.root, pem));
    await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    assert.equal(on.has(pem), true);
  });

  it('reports the state of the unit when systemctl fails', async (t) => {
    const on = await backedUp(t);
    on.write('fake/restart-fails', '');
    await assert.rejects(
      run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']),
      fails('NodeScriptFailed'),
    );
  });
});

describe('restore-kubelet.sh', { concurrency }, () => {
  it('restores the old bootstrap kubeconfig, once', async (t) => {
    const on = await installed(t);
    assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'yes');
    assert.match(on.read(present), /rejected-token-of-before/);
    assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'no');
  });

  it('blocks all later scripts of the run', async (t) => {
    const on = await installed(t);
    const before = hashOf(on.read(`${backup}/bootstrap-kubeconfig`));
    await run(on, 'restore-kubelet.sh');
    const late = () => run(on, 'install-bootstrap.sh', [node, before], bootstrapFile(newToken));
    await assert.rejects(late(), /this run was aborted/);
    await assert.rejects(run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']), /this run was aborted/);
    assert.match(on.read(present), /rejected-token-of-before/);
    assert.equal(restarts(on), 0);
    assert.equal((await run(on, 'restore-kubelet.sh'))['changed'], 'no');
  });

  it('removes the installed file if there was none before', async (t) => {
    const on = await installed(t, ({ root }) => unlinkSync(join(root, present)));
    await run(on, 'restore-kubelet.sh');
    assert.equal(on.has(present), false);
  });

  it('restores nothing when there is no backup', async (t) => {
    assert.equal((await run(fakeNode(t), 'restore-kubelet.sh'))['changed'], 'no');
  });

  it('keeps a file that someone else wrote in the meantime', async (t) => {
    const on = await installed(t);
    on.write(present, 'by hand');
    await assert.rejects(run(on, 'restore-kubelet.sh'), fails('PreconditionFailed'));
    assert.equal(on.read(present), 'by hand');
  });

  it('refuses after the restart', async (t) => {
    const on = await installed(t);
    await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    await assert.rejects(run(on, 'restore-kubelet.sh'), /already restarted/);
    assert.match(on.read(present), new RegExp(newToken));
  });
});
