import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { measureEtcdSpace } from '../../../activities/etcd-space/measure.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { fullEtcd, mebibyte, names } from '../support/fakes/full-etcd.ts';

/** One page of objects in the format of the etcd gRPC gateway. */
function pageOf(sizes: Record<string, number>): string {
  const kvs = Object.entries(sizes).map(([key, bytes]) => ({
    key: Buffer.from(key).toString('base64'),
    value: Buffer.alloc(bytes).toString('base64'),
  }));
  return JSON.stringify({ count: String(kvs.length), kvs });
}

describe('measureEtcdSpace', { concurrency: 2 }, () => {
  it('reports the size of each member, and reads object sizes from a follower', async (t) => {
    const { masters, access } = fullEtcd(t);
    masters.of('master-0').write(
      'fake/space/pages/AA==',
      pageOf({
        '/kubernetes.io/configmaps/a/b': 3000,
        '/kubernetes.io/configmaps/a/c': 6000,
        '/kubernetes.io/operator.openshift.io/etcds/cluster': 30_000,
        '/kubernetes.io/services/specs/default/kubernetes': 300,
        compact_rev_key: 3,
      }),
    );
    const { members, kinds } = await measureEtcdSpace(access);
    assert.deepEqual(
      members.map(({ node }) => node),
      names,
    );
    const { freeBytes, ...space } = valueOf(members[0]!.space) ?? assert.fail('master-0 was measured');
    assert.ok(freeBytes > 0);
    const [fileBytes, inUseBytes, quotaBytes] = [2048, 2000, 2048].map((one) => one * mebibyte);
    assert.deepEqual(space, { fileBytes, inUseBytes, quotaBytes, isDefragmenting: false });
    assert.ok(kinds.known);
    assert.match(kinds.source, /^master-0/);
    assert.deepEqual(
      kinds.value.map(({ kind, count }) => `${kind} ${count}`),
      ['operator.openshift.io/etcds 1', 'configmaps 2', 'services/specs 1', 'other 1'],
    );
    assert.ok(Math.abs(kinds.value[1]!.bytes - 9000) < 100, 'keys and values of both ConfigMaps');
  });

  it('reuses the object sizes while the revision is unchanged', async (t) => {
    const { masters, access } = fullEtcd(t);
    const before: Parameters<typeof measureEtcdSpace>[1] = new Map();
    const storeObject = (bytes: number) => {
      for (const name of names)
        masters.of(name).write('fake/space/pages/AA==', pageOf({ '/registry/configmaps/a/b': bytes }));
    };
    storeObject(3000);
    const first = await measureEtcdSpace(access, before);
    storeObject(9000);
    assert.deepEqual((await measureEtcdSpace(access, before)).kinds, first.kinds);
    for (const one of before.values()) one.revision -= 1;
    assert.notDeepEqual((await measureEtcdSpace(access, before)).kinds, first.kinds);
  });

  it('reports unknown for a member with invalid metrics', async (t) => {
    const { masters, access } = fullEtcd(t);
    for (const name of names) masters.of(name).write('fake/space/pages/AA==', pageOf({}));
    masters.of('master-2').write('fake/space/quota', 'NaN');
    const { members } = await measureEtcdSpace(access);
    assert.deepEqual(
      members.map(({ space }) => space.known),
      [true, true, false],
    );
  });
});
