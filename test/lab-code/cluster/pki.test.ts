import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { issue, loadSigner, makeSigner } from '../../../lab/cluster/certificates/issue.ts';

const BOOTSTRAPPER = 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper';

for (const kind of ['EC', 'RSA'] as const) {
  test(`a certificate is signed by an ${kind} signer that was reloaded from PEM`, () => assertSignedBy(kind));
}

async function assertSignedBy(kind: 'EC' | 'RSA'): Promise<void> {
  const signer = await makeSigner('csr-signer', kind);
  assert.equal(createPrivateKey(signer.key).asymmetricKeyType, kind.toLowerCase());
  const loaded = await loadSigner({ cert: signer.cert, key: signer.key });
  const { cert, key } = await issue(loaded, { commonName: 'system:node:master-1', use: ['client'] });
  const leaf = new X509Certificate(cert);
  assert.ok(leaf.verify(new X509Certificate(signer.cert).publicKey));
  assert.ok(leaf.checkPrivateKey(createPrivateKey(key)));
  assert.ok(!leaf.ca);
}

test('a common name may have 73 characters, more than OpenSSL allows', async () => {
  const signer = await makeSigner('kubelet-bootstrap-kubeconfig-signer');
  const { cert } = await issue(signer, {
    commonName: BOOTSTRAPPER,
    organizations: ['a', 'b'],
    use: ['client'],
  });
  assert.equal(new X509Certificate(cert).subject, `O=a\nO=b\nCN=${BOOTSTRAPPER}`);
});

test('an expired certificate can be issued', async () => {
  const signer = await makeSigner('csr-signer');
  const notBefore = new Date('2026-01-01T00:00:00Z');
  const notAfter = new Date('2026-02-01T00:00:00Z');
  const { cert } = await issue(signer, { commonName: 'x', use: ['client'], notBefore, notAfter });
  assert.equal(new Date(new X509Certificate(cert).validTo).getTime(), notAfter.getTime());
});

test('a server certificate has exactly the requested names', async () => {
  const signer = await makeSigner('kube-apiserver-localhost-signer');
  const request = { commonName: 'localhost', dnsNames: ['localhost'], addresses: ['127.0.0.1'] };
  const { cert } = await issue(signer, { ...request, use: ['server'] });
  assert.equal(new X509Certificate(cert).subjectAltName, 'DNS:localhost, IP Address:127.0.0.1');
});
