import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';
import { verifySpace } from '../../../activities/etcd-space/verify.ts';
import { decimalId } from '../../../domain/cluster/etcd/member-id.ts';
import { fails } from '../support/failures.ts';
import { hashOutput } from '../support/fakes/etcd.ts';
import { fullEtcd, mebibyte, names, spaceParameters } from '../support/fakes/full-etcd.ts';
import { memberIds } from '../support/fakes/masters.ts';

const params = spaceParameters();
const times = { soakMs: 0, timeoutMs: 0 };

/** Members with free space and no alarm, which commit writes although no kubelet renews its Lease. */
async function etcdWithSpace(
  t: TestContext,
  { writes = true, hashOf = () => '77' }: { writes?: boolean; hashOf?: (node: string) => string } = {},
) {
  const { masters, access } = fullEtcd(t);
  for (const name of names) {
    masters.of(name).write('fake/space/file', String(300 * mebibyte));
    masters.of(name).write('fake/space/used', String(290 * mebibyte));
    masters.of(name).write('fake/space/pages/AA==', '{}');
  }
  masters.of('master-0').remove('fake/etcd/alarm');
  let calls = 0;
  const run = async (call: NodeScriptCall) => {
    if (writes && ++calls === 4) masters.writeShared('revision', '4712');
    if (call.script !== 'hash-etcd.sh') return await masters.transport.run(call);
    const id = decimalId(memberIds[call.node] ?? '');
    return { hash: hashOutput(id, call.args?.[1] ?? '', hashOf(call.node)) };
  };
  return { masters, access: { ...access, transport: { ...masters.transport, run } } };
}

describe('verifySpace', { concurrency: 2 }, () => {
  it('requires a committed write, databases below quota, no alarm and identical data', async (t) => {
    const { access } = await etcdWithSpace(t);
    const { proofs, outlook } = await verifySpace(access, params, times);
    assert.equal(proofs.length, 4);
    assert.match(proofs.join('\n'), /from 4711 to 4712/);
    assert.match(proofs.join('\n'), /hash 77 at revision 4712/);
    assert.match(outlook, /300 MiB of 2.0 GiB/);
  });

  it('fails while no write is committed', async (t) => {
    const { access } = await etcdWithSpace(t, { writes: false });
    await assert.rejects(verifySpace(access, params, times), fails('NotYetHealthy', /since revision 4711/));
  });

  it('fails while the alarm is active or a database is over its quota', async (t) => {
    const { masters, access } = await etcdWithSpace(t);
    masters.writeShared('alarm', decimalId(memberIds['master-2'] ?? ''));
    masters.of('master-2').write('fake/space/file', String(3000 * mebibyte));
    await assert.rejects(
      verifySpace(access, params, times),
      fails('NotYetHealthy', /NOSPACE alarm.*master-2 is over/),
    );
  });

  it('fails when a member has different data', async (t) => {
    const { access } = await etcdWithSpace(t, { hashOf: (node) => (node === 'master-2' ? '78' : '77') });
    await assert.rejects(
      verifySpace(access, params, times),
      fails('NotYetHealthy', /data differs at revision 4712/),
    );
  });
});
