import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { verifyServingState } from '../../../../domain/runbooks/etcd-quorum-restore/postconditions.ts';

const nodes = ['master-0', 'master-1'] as const;
const listed = { compared: 344, differing: 0, examples: [], listedAt: 1500, revision: 1519, lease: 1510 };

function serving(last = {}, member = {}) {
  const hash = { clusterId: 'c1', memberId: 'a', revision: 1519, hash: '7', compactRevision: 1000 };
  return {
    apiServers: nodes.map((node, at) => ({
      node,
      comparison: known({ ...listed, ...(at > 0 && last) }, ''),
      leaseBefore: 1400,
    })),
    collected: known(true, ''),
    members: known(
      [
        { node: nodes[0], ...hash },
        { node: nodes[1], ...hash, ...member },
      ],
      '',
    ),
  };
}

test('a serving cluster passes verification', () =>
  assert.deepEqual(verifyServingState(serving(), 1000).missing, []));

const failures = [
  ['an API server is ahead of etcd', serving({ listedAt: 5918 }), /master-1 .* not bumped/],
  ['etcd is below the expected revision', serving({ listedAt: 900, revision: 900 }), /not bumped/],
  [
    'only an API server lists an object',
    serving({ differing: 1, examples: ['phantom pods/a/b'] }),
    /phantom pods/,
  ],
  ['nothing was compared', serving({ compared: 0 }), /no objects/],
  ['a Lease is not renewed', serving({ lease: 1400 }), /leases.*master-1/],
  ['controllers do not react', { ...serving(), collected: known(false, '') }, /garbage collector/],
  ['a member belongs to another cluster', serving({}, { clusterId: 'c2' }), /master-1 reports cluster c2/],
  ['a member has different data', serving({}, { hash: '8' }), /with hash 8/],
  ['a member does not respond', { ...serving(), members: unknown('timed out', '') }, /timed out/],
] as const;
for (const [what, seen, why] of failures)
  test(`verification fails if ${what}`, () =>
    assert.match(verifyServingState(seen, 1000).missing.join(), why));
