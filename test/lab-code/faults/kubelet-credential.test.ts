import assert from 'node:assert/strict';
import { test } from 'node:test';
import { issue, makeSigner, type Request } from '../../../lab/cluster/certificates/issue.ts';
import { isCertificateOf } from '../../../lab/faults/shared/kubelet-credential.ts';

const signer = await makeSigner('csr-signer');
const own: Request = { commonName: 'system:node:master-1', organizations: ['system:nodes'], use: ['client'] };

async function issuePem(change: Partial<Request> = {}, by = signer): Promise<string> {
  const { cert, key } = await issue(by, { ...own, ...change });
  return `${cert}${key}`;
}

test("a node's own certificate with its key qualifies for backup", async () => {
  assert.equal(isCertificateOf(await issuePem(), 'master-1', signer.cert), true);
});

test('an invalid certificate does not qualify, so it never overwrites a valid backup', async (t) => {
  const past = { notBefore: new Date('2026-01-01'), notAfter: new Date('2026-01-02') };
  const { cert } = await issue(signer, own);
  const { key } = await issue(signer, own);
  const broken = {
    empty: '',
    'no key': cert,
    'mismatched key': `${cert}${key}`,
    expired: await issuePem(past),
    'another node': await issuePem({ commonName: 'system:node:master-2' }),
    'admin identity': await issuePem({ commonName: 'system:admin', organizations: ['system:masters'] }),
    'extra group': await issuePem({ organizations: ['system:nodes', 'system:masters'] }),
    'another signer with the same name': await issuePem({}, await makeSigner('csr-signer')),
  };
  for (const [what, pem] of Object.entries(broken)) {
    await t.test(what, () => assert.equal(isCertificateOf(pem, 'master-1', signer.cert), false));
  }
});
