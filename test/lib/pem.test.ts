import assert from 'node:assert/strict';
import { test } from 'node:test';
import { certificateBlocks, certificatesIn } from '../../lib/pem.ts';
import { certificate } from '../activities/support/certificates.ts';

test('a truncated certificate is counted, and does not hide the next one', async () => {
  const { pem } = await certificate('CN=whole');
  const truncated = `${pem.slice(0, 200)}\n`;
  const bundle = `${truncated}${pem}\n${truncated}`;
  assert.equal(certificateBlocks(bundle).length, 3);
  assert.deepEqual(
    certificatesIn(bundle).map(({ subject }) => subject),
    ['CN=whole'],
  );
});
