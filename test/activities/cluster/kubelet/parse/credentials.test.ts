import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { certificate } from '../../../support/certificates.ts';
import {
  accept,
  admins,
  giveCertificate,
  nodeSubject,
  observeKubelet,
  pemOf,
  pki,
  put,
  withAdminKubeconfigs,
} from '../../../support/credentials.ts';
import { fakeNode, type FakeNode } from '../../../support/fakes/node.ts';

/** Drops the first `times` connections of each kind. */
function drop(node: FakeNode, times: number): void {
  for (const kind of ['who', 'may', 'curl']) node.write(`fake/drops-${kind}`, 'dropped\n'.repeat(times));
}

describe('the kubelet identity', { concurrency: 4 }, () => {
  it('is checked with the kubelet kubeconfig, never with admin credentials', async (t) => {
    const node = fakeNode(t);
    await withAdminKubeconfigs(node);
    await giveCertificate(node);
    node.setIdentity('kubeconfig', 'system:node:master-1', 'system:nodes', 'system:authenticated');
    const { identity, adminKubeconfigs } = await observeKubelet(node);
    assert.deepEqual(identity, {
      accepted: 'yes',
      detail: 'yes',
      username: 'system:node:master-1',
      groups: ['system:nodes', 'system:authenticated'],
    });
    assert.deepEqual(adminKubeconfigs, []);
    assert.deepEqual(
      node.calls().filter((call) => call.startsWith('who is')),
      ['who is /var/lib/kubelet/kubeconfig'],
    );
  });

  it('is reported when it belongs to another node', async (t) => {
    const node = fakeNode(t);
    await giveCertificate(node);
    node.setIdentity('kubeconfig', 'system:node:master-2', 'system:nodes');
    const { identity } = await observeKubelet(node);
    assert.deepEqual([identity.accepted, identity.username], ['yes', 'system:node:master-2']);
  });

  it('is rejected, or unknown when the API server does not respond', async (t) => {
    const node = fakeNode(t);
    const { accepted, detail } = (await observeKubelet(node)).identity;
    assert.equal(accepted, 'unknown');
    assert.match(detail, /^unable to read client-cert .*current.pem$/);
    await giveCertificate(node);
    assert.deepEqual((await observeKubelet(node)).identity, { accepted: 'rejected', detail: 'Unauthorized' });
    node.write('fake/api-down', 'Unable to connect to the server: dial tcp: i/o timeout');
    const { identity } = await observeKubelet(node);
    assert.equal(identity.accepted, 'unknown');
    assert.match(identity.detail, /exit code 1: Unable to connect/);
  });

  it('is unknown when the response has no username', async (t) => {
    const node = fakeNode(t);
    await giveCertificate(node);
    node.write('fake/who/kubeconfig', '<html>login</html>');
    assert.equal((await observeKubelet(node)).identity.accepted, 'unknown');
  });
});

describe('an endpoint that drops connections', { concurrency: 4 }, () => {
  it('is retried, so two dropped connections leave nothing unknown', async (t) => {
    const node = fakeNode(t);
    const valid = await certificate(nodeSubject);
    put(node, 'kubelet-client-2026-10-01.pem', pemOf(valid), 50);
    await giveCertificate(node);
    accept(node, valid);
    // The concurrent etcd and API server health checks also use curl.
    drop(node, 2);
    const { identity, bootstrap, clientFiles } = await observeKubelet(node);
    assert.deepEqual([identity.accepted, bootstrap.accepted], ['rejected', 'rejected']);
    assert.deepEqual(
      clientFiles.map(({ accepted }) => accepted),
      ['rejected', 'yes'],
    );
  });

  it('is tried at most three times, then the result is unknown', async (t) => {
    const node = fakeNode(t);
    await giveCertificate(node);
    drop(node, 100);
    const { identity, bootstrap } = await observeKubelet(node);
    assert.deepEqual([identity.accepted, bootstrap.accepted], ['unknown', 'unknown']);
    assert.equal(node.calls().filter((call) => call === 'who is /var/lib/kubelet/kubeconfig').length, 3);
    assert.equal(node.read('fake/drops-may').trim().split('\n').length, 97);
  });
});

/** A comment forces the script to parse the kubeconfig with kubectl. */
function writeWithComment(node: FakeNode): void {
  const file = 'var/lib/kubelet/kubeconfig';
  node.write(file, `# by hand\n${node.read(file)}`);
}

describe('an overloaded node', { concurrency: 4 }, () => {
  it('retries reading a kubeconfig after a timeout', async (t) => {
    const node = fakeNode(t);
    writeWithComment(node);
    node.write('fake/slow', 'too long\n');
    const { kubeconfig, bootstrap } = await observeKubelet(node);
    assert.deepEqual([kubeconfig.state, bootstrap.file.state], ['present', 'present']);
  });

  it('reports repeated timeouts as an error, not as an unreadable kubeconfig', async (t) => {
    const node = fakeNode(t);
    writeWithComment(node);
    node.write('fake/slow', 'too long\n'.repeat(100));
    await assert.rejects(observeKubelet(node), /kubectl timed out after 10 s reading/);
  });
});

describe("the kubelet's certificate files", { concurrency: 4 }, () => {
  it('are listed newest first, and the valid one is tried against the API', async (t) => {
    const node = fakeNode(t);
    const valid = await certificate(nodeSubject);
    put(node, 'kubelet-client-2026-10-01.pem', pemOf(valid), 50);
    put(node, 'kubelet-client-2026-11-01.pem', '', 10);
    put(node, 'kubelet-server-2026-11-01.pem', pemOf(await certificate('CN=serving')));
    symlinkSync('gone.pem', join(node.root, pki, 'kubelet-client-current.pem'));
    accept(node, valid);
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ path, isCurrent, keyMatches, accepted, certificate: one }) => ({
        path,
        isCurrent,
        keyMatches,
        accepted,
        of: one?.commonName,
      })),
      [
        {
          path: `/${pki}/kubelet-client-2026-11-01.pem`,
          isCurrent: false,
          keyMatches: false,
          accepted: 'unknown',
          of: undefined,
        },
        {
          path: `/${pki}/kubelet-client-2026-10-01.pem`,
          isCurrent: false,
          keyMatches: true,
          accepted: 'yes',
          of: 'system:node:master-1',
        },
      ],
    );
  });

  it('are not tried if they are expired, belong to another node or lack their key', async (t) => {
    const node = fakeNode(t);
    const past = { notAfter: new Date(Date.now() - 60_000) };
    const [expired, other, keyless, unrelated] = [
      await certificate(nodeSubject, past),
      await certificate('O=system:nodes, CN=system:node:master-10'),
      await certificate(nodeSubject),
      await certificate(nodeSubject),
    ];
    put(node, 'kubelet-client-1.pem', pemOf(expired));
    put(node, 'kubelet-client-2.pem', pemOf(other));
    put(node, 'kubelet-client-3.pem', keyless.pem);
    put(node, 'kubelet-client-4.pem', keyless.pem + unrelated.key);
    accept(node, expired, other, keyless, unrelated);
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ accepted }) => accepted),
      ['unknown', 'unknown', 'unknown', 'unknown'],
    );
    assert.deepEqual(
      node.calls().filter((call) => call.startsWith('asked with')),
      [],
    );
  });

  it('are tried up to a limit of three', async (t) => {
    const node = fakeNode(t);
    accept(node);
    for (const number of [1, 2, 3, 4, 5]) {
      put(node, `kubelet-client-${number}.pem`, pemOf(await certificate(nodeSubject)), number);
    }
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ accepted }) => accepted),
      ['rejected', 'rejected', 'rejected', 'unknown', 'unknown'],
    );
  });

  it('are not tried on a server that did not respond to the identity check', async (t) => {
    const node = fakeNode(t);
    put(node, 'kubelet-client-1.pem', pemOf(await certificate(nodeSubject)));
    symlinkSync('kubelet-client-1.pem', join(node.root, pki, 'kubelet-client-current.pem'));
    node.write('fake/hangs-6443', '');
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ keyMatches, accepted }) => [keyMatches, accepted]),
      [[true, 'unknown']],
    );
    assert.doesNotMatch(node.read('fake/arguments'), /--cert .*selfsubjectreviews/);
  });

  it('reuse the identity check for the current certificate', async (t) => {
    const node = fakeNode(t);
    put(node, 'kubelet-client-1.pem', pemOf(await certificate(nodeSubject)));
    symlinkSync('kubelet-client-1.pem', join(node.root, pki, 'kubelet-client-current.pem'));
    node.setIdentity('kubeconfig', 'system:node:master-1', 'system:nodes');
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ isCurrent, accepted }) => [isCurrent, accepted]),
      [[true, 'yes']],
    );
    assert.equal(
      node.calls().some((call) => call.startsWith('asked with')),
      false,
    );
  });

  it('do not reuse the identity check if the kubeconfig contains a different credential', async (t) => {
    const node = fakeNode(t);
    await withAdminKubeconfigs(node);
    node.write('var/lib/kubelet/kubeconfig', node.read(`${admins}/localhost.kubeconfig`));
    node.setIdentity('kubeconfig', 'system:admin', 'system:masters');
    put(node, 'kubelet-client-1.pem', pemOf(await certificate(nodeSubject)));
    symlinkSync('kubelet-client-1.pem', join(node.root, pki, 'kubelet-client-current.pem'));
    accept(node);
    const { clientFiles } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ accepted }) => accepted),
      ['rejected'],
    );
  });

  it('include the current file when it is not a symlink', async (t) => {
    const node = fakeNode(t);
    put(node, 'kubelet-client-current.pem', pemOf(await certificate(nodeSubject)));
    const { clientFiles, clientCertificate } = await observeKubelet(node);
    assert.deepEqual(
      clientFiles.map(({ isCurrent }) => isCurrent),
      [true],
    );
    assert.equal(clientCertificate.state === 'present' && clientCertificate.isSymlink, false);
  });

  it('with hostile names are listed, marked as altered, and never executed', async (t) => {
    const node = fakeNode(t);
    put(node, 'kubelet-client-$(touch owned)`id`\n\u001b[31m.pem', '');
    put(node, 'kubelet-client--out=x.pem', pemOf(await certificate(nodeSubject)));
    const { clientFiles } = await observeKubelet(node);
    assert.equal(clientFiles.length, 2);
    const hostile = clientFiles.find(({ path }) => path.includes('touch'));
    assert.match(hostile?.path ?? '', /^\(altered\) /);
    assert.doesNotMatch(JSON.stringify(clientFiles), /\\u001b|\\n/);
    assert.equal(node.has('owned'), false);
  });
});
