import assert from 'node:assert/strict';
import { test } from 'node:test';
import { authoritiesIn } from '../../lib/pem.ts';
import { destinationIn } from '../../worker/storage/stage.ts';
import { certificate } from '../activities/support/certificates.ts';
import { copy } from '../domain/backups/copies.ts';
import { backupDetails } from '../support/backups/backups.ts';

test("a snapshot goes only to a master that has room and trusts the backup's CA", async () => {
  const { pem } = await certificate('CN=etcd-ca');
  const own = copy(1, { backup: backupDetails({ authorities: authoritiesIn(pem) }) });
  const fit = { authorities: pem, free: '9000000000', path: '/snapshot.db', sha256: 'another' };
  for (const [change, record, expected] of [
    [{}, own, { isThere: false }],
    [{}, copy(1, { backup: backupDetails() }), { unfit: 'other-cluster' }],
    [{ authorities: '' }, own, { unfit: 'other' }],
    [{ free: '1000' }, own, { unfit: 'other' }],
    [{ free: '1000', sha256: own.sha256 }, own, { isThere: true }],
  ] as const)
    assert.partialDeepStrictEqual(destinationIn({ ...fit, ...change }, 'master-0', record), expected);
  assert.throws(() => destinationIn({ ...fit, free: '' }, 'master-0', own));
});
