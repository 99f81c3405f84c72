import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { makeSigner } from '../../../lab/cluster/certificates/issue.ts';
import { etcdInstallation } from '../../../lab/platform/objects/etcd-installation.ts';

test('a signer is annotated with its validity, so that the operator does not replace it', async () => {
  const signer = await makeSigner('etcd-signer', 'RSA');
  const pki = { read: (file: string) => (file.endsWith('.key') ? signer.key : signer.cert) };
  const secret = etcdInstallation(pki).find(({ body }) => body.metadata.name === 'etcd-signer')?.body;
  assert.equal(secret?.type, 'kubernetes.io/tls');
  // The lab's object type does not declare labels or annotations.
  const { labels, annotations } = secret.metadata as unknown as Record<string, Record<string, string>>;
  assert.equal(labels?.['auth.openshift.io/managed-certificate-type'], 'signer');
  assert.equal(annotations?.['auth.openshift.io/certificate-issuer'], 'etcd-signer');
  const validity = ['before', 'after'].map(
    (end) => new Date(annotations?.[`auth.openshift.io/certificate-not-${end}`] ?? ''),
  );
  const { validFromDate, validToDate } = new X509Certificate(signer.cert);
  assert.deepEqual(validity, [validFromDate, validToDate]);
});
