import assert from 'node:assert/strict';
import { test } from 'node:test';
import { databaseFault } from '../../../../../activities/cluster/etcd/parse/host.ts';
import { parseView, revisionIn } from '../../../../../activities/cluster/etcd/parse/member-view.ts';
import { readRelease } from '../../../../../activities/shell/released.ts';
import { valueOf } from '../../../../../domain/cluster/reading.ts';
import { checksum } from '../../../support/etcd/node.ts';
import { fakeMasters } from '../../../support/fakes/masters.ts';

for (const [code, body, running, unconfirmed] of [
  ['000 exit 28', '', false, false],
  ['503 exit 0', '{"message":"etcdserver: no leader"}', false, false],
  ['400 exit 0', '{"message":"etcdserver: rpc not supported for learner"}', false, false],
  ['000 exit 7', '', false, undefined],
  ['000 exit 60', '', false, undefined],
  ['000 exit 58', '', undefined, undefined],
  ['403 exit 0', 'Forbidden', undefined, undefined],
  ['200 exit 0', '<html>', undefined, undefined],
  ['nonsense', '', undefined, undefined],
] as const)
  test(`a read that ends with ${code} counts against the member only if it is the member's failure`, () => {
    const values = { member: 'asked', 'member.read.code': code, 'member.read.body': body };
    const healthy = (more = {}) => valueOf(parseView({ ...values, ...more }, '').read)?.healthy;
    assert.deepEqual(
      [healthy({ containers: 'etcd\tCONTAINER_RUNNING\ta' }), healthy()],
      [running, unconfirmed],
    );
  });

test('read-members.sh of 0.3.0 gives the same members and revision as the current one', async (t) => {
  const { transport } = fakeMasters(t);
  const approved = Object.fromEntries(
    Object.entries(readRelease('0.3.0').scripts).map(([name, { sha256 }]) => [name, sha256]),
  );
  const read = async (more = {}) => {
    const args = ['master-0', 'revision'];
    const values = await transport.run({
      node: 'master-0',
      script: 'read-members.sh',
      runId: 'r',
      args,
      ...more,
    });
    const { self, members } = parseView(values, '');
    return { self, members: valueOf(members), revision: revisionIn(values) };
  };
  const current = await read();
  assert.deepEqual([current.members?.length, current.revision], [3, 4711]);
  assert.deepEqual(await read({ approved }), current);
});

test('a truncated member list of a released script is unknown', () => {
  const members = '"ClusterID" : 1\n"MemberID" : 2\n"ID" : 2\n"Name" : "a"\n"PeerURL" : "https://a';
  assert.equal(parseView({ members }, '').members.known, false);
});

test('a big-endian meta page is valid if its checksum matches', () => {
  const page = Buffer.alloc(80);
  page.writeUInt32BE(0xed0c_daed, 16);
  assert.match(databaseFault(page.toString('hex'), '/srv') ?? '', /neither meta page of \/srv\/member/);
  page.writeBigUInt64BE(checksum(page.subarray(16, 72)), 72);
  assert.equal(databaseFault(page.toString('hex'), '/srv'), undefined);
});
