import assert from 'node:assert/strict';
import { renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { certificate } from '../support/certificates.ts';
import {
  admins,
  adminSubject,
  observeKubelet,
  pemOf,
  put,
  withAdminKubeconfigs,
} from '../support/credentials.ts';
import { fakeNode, type FakeNode, kubeconfigText, nodeServer } from '../support/fakes/node.ts';

describe('the identity of a kubelet', { concurrency: 4 }, () => {
  it('is never checked with cluster-admin, whether in the kubeconfig, certificate or bootstrap kubeconfig', async (t) => {
    const admin = await certificate(adminSubject);
    const variants: ((node: FakeNode) => void)[] = [
      (node) => node.write('var/lib/kubelet/kubeconfig', node.read(`${admins}/lb-int.kubeconfig`)),
      (node) => put(node, 'kubelet-client-current.pem', pemOf(admin)),
      // A common manual workaround.
      (node) => {
        node.remove('var/lib/kubelet/kubeconfig');
        symlinkSync(
          join(node.root, admins, 'lb-int.kubeconfig'),
          join(node.root, 'var/lib/kubelet/kubeconfig'),
        );
      },
      (node) => {
        const [usual, other] = [join(node.root, 'var/lib/kubelet'), join(node.root, 'other-disk')];
        renameSync(usual, other);
        symlinkSync(other, usual);
        node.write('var/lib/kubelet/kubeconfig', node.read(`${admins}/lb-int.kubeconfig`));
      },
      (node) => {
        node.write('opt/admin.pem', pemOf(admin));
        const user = { 'client-certificate': '/opt/admin.pem', 'client-key': '/opt/admin.pem' };
        node.write('var/lib/kubelet/kubeconfig', kubeconfigText(nodeServer, user));
      },
      (node) => {
        const folded = node
          .read(`${admins}/lb-int.kubeconfig`)
          .replace(/(certificate-data:) (?=LS0)/g, '$1 >-\n        ');
        node.write('var/lib/kubelet/kubeconfig', folded);
      },
      (node) => node.write('etc/kubernetes/kubeconfig', node.read(`${admins}/lb-int.kubeconfig`)),
    ];
    for (const [index, apply] of variants.entries()) {
      const node = fakeNode(t);
      await withAdminKubeconfigs(node);
      node.acceptTokens('client-certificate-data');
      apply(node);
      const { identity, bootstrap } = await observeKubelet(node);
      const isBootstrap = index === variants.length - 1;
      assert.match(isBootstrap ? bootstrap.detail : identity.detail, /contains .+ never used/);
      assert.equal((isBootstrap ? bootstrap : identity).accepted, 'unknown');
      const authenticated = node.calls().filter((call) => /^(who is|asked with)/.test(call));
      assert.deepEqual(authenticated, []);
    }
  });
});

describe('the OpenShift admin kubeconfigs', { concurrency: 4 }, () => {
  it('are listed with path, subject and expiry when the kubelet has no identity, without their keys', async (t) => {
    const node = fakeNode(t);
    const admin = await withAdminKubeconfigs(node);
    const kubelet = await observeKubelet(node);
    assert.deepEqual(
      kubelet.adminKubeconfigs.map(({ path, commonName, organizations, server }) => ({
        path,
        commonName,
        organizations,
        server,
      })),
      [
        ['localhost', 'https://localhost:6443'],
        ['localhost-recovery', 'https://localhost:6443'],
        ['lb-int', nodeServer],
      ].map(([name, server]) => ({
        path: `/${admins}/${name}.kubeconfig`,
        commonName: 'system:admin',
        organizations: ['system:masters'],
        server,
      })),
    );
    assert.deepEqual(
      node.calls().filter((call) => call.startsWith('who is')),
      [],
      'no request used admin credentials',
    );
    const [first] = kubelet.adminKubeconfigs;
    assert.equal(Date.parse(first?.notAfter ?? '') > Date.now(), true);
    assert.deepEqual(kubelet.adminCredentials, [], 'OpenShift keeps them there, so they are not leftovers');
    const secret = admin.key.split('\n')[1] ?? 'none';
    assert.equal(JSON.stringify(kubelet).includes(secret), false);
    assert.equal(
      JSON.stringify(kubelet).includes(Buffer.from(admin.key).toString('base64').slice(0, 60)),
      false,
    );
  });

  it('are omitted if unreadable', async (t) => {
    const node = fakeNode(t);
    await withAdminKubeconfigs(node);
    node.write(`${admins}/localhost.kubeconfig`, 'kind: Config\n');
    const { adminKubeconfigs } = await observeKubelet(node);
    assert.deepEqual(
      adminKubeconfigs.map(({ path }) => path),
      [`/${admins}/localhost-recovery.kubeconfig`, `/${admins}/lb-int.kubeconfig`],
    );
  });

  it('are recognized in the kubeconfig of the kubelet', async (t) => {
    const node = fakeNode(t);
    await withAdminKubeconfigs(node);
    node.write('var/lib/kubelet/kubeconfig', node.read(`${admins}/localhost.kubeconfig`));
    const { kubeconfig } = await observeKubelet(node);
    assert.ok(kubeconfig.state === 'present');
    assert.equal(kubeconfig.credential, 'client-certificate-data');
    assert.deepEqual(
      [kubeconfig.embeddedCommonName, kubeconfig.embeddedOrganizations],
      ['system:admin', ['system:masters']],
    );
  });
});
