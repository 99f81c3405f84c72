import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../../lib/process.ts';

// The passkey library also uses @peculiar/x509. Two versions of it share one registry of algorithms, and the version
// that loads second then fails. The order of loading can be controlled only in a new process.
test('a CSR can be created after the passkey library has loaded', async () => {
  const script = `
    await import('@simplewebauthn/server');
    const { Pkcs10CertificateRequestGenerator: generator } = await import('../../lib/x509.ts');
    const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
    const keys = await crypto.subtle.generateKey(signingAlgorithm, false, ['sign', 'verify']);
    console.log((await generator.create({ name: 'CN=a', keys, signingAlgorithm })).subject);`;
  const { stdout, stderr } = await run([process.execPath, '--input-type=module', '--eval', script], {
    cwd: import.meta.dirname,
  });
  assert.equal(stdout, 'CN=a\n', stderr);
});
