import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../activities/common/failure.ts';
import {
  compactEtcd,
  defragmentNext,
  disarmNoSpace,
  verifyObjectsFit,
} from '../../../activities/etcd-space/space.ts';
import { fails } from '../support/failures.ts';
import { fullEtcd, mebibyte, names, setInUse, spaceParameters } from '../support/fakes/full-etcd.ts';
import type { FakeMasters } from '../support/fakes/masters.ts';

const concurrency = 2;
const params = spaceParameters();
const copy = 'var/lib/etcd/member/snap/db.tmp.1';

/** The masters on which etcd received this command. */
function mastersThatRan(masters: FakeMasters, command: string): string[] {
  return names.filter((name) =>
    masters
      .of(name)
      .calls()
      .some((call) => call.includes(command)),
  );
}

// The suites run concurrently because compaction may wait five seconds for the members to settle.
describe('reclaiming etcd space', { concurrency: true }, () => {
  describe('compaction', { concurrency }, () => {
    it('runs once, on the executor, at the current revision', async (t) => {
      const { masters, access } = fullEtcd(t);
      const first = await compactEtcd(access, params);
      assert.equal(first.changed, true);
      assert.match(first.sentence, /up to revision 4711 was compacted/);
      assert.deepEqual(mastersThatRan(masters, 'compaction 4711 --physical'), ['master-0']);
      const second = await compactEtcd(access, params);
      assert.equal(second.changed, false);
    });

    // Each master is measured once before and once after, or repeatedly until its size has settled.
    for (const [what, file, text, isConfirmed] of [
      ['ends once the other members confirm that they have finished', 'client-host', '10.0.0.1', true],
      ['watches the sizes if another member does not confirm', 'peers-silent', '', false],
      [
        'watches the sizes if a client URL would reach the executor itself',
        'client-host',
        '127.0.0.1',
        false,
      ],
    ] as const)
      it(what, async (t) => {
        const { masters, access } = fullEtcd(t);
        masters.of('master-0').write(`fake/${file}`, text);
        await compactEtcd(access, params);
        const measurements =
          masters
            .of('master-1')
            .read('fake/arguments')
            .match(/\/metrics$/gm) ?? [];
        assert.equal(measurements.length === 2, isConfirmed);
        const others =
          masters
            .of('master-0')
            .read('fake/compacted-through')
            .match(/10\.0\.0\.1/g) ?? [];
        assert.equal(others.length, text === '127.0.0.1' ? 0 : 2);
      });
  });

  describe('compaction after etcd has recovered since approval', { concurrency }, () => {
    it('is skipped unless a database is still almost full', async (t) => {
      const { masters, access } = fullEtcd(t);
      masters.of('master-0').remove('fake/etcd/alarm');
      setInUse(masters, 300);
      for (const name of names) masters.of(name).write('fake/space/file', String(310 * mebibyte));
      const { changed, sentence } = await compactEtcd(access, params);
      assert.deepEqual([changed, mastersThatRan(masters, 'compaction')], [false, []]);
      assert.match(sentence, /accepts writes again/);
      masters.of('master-2').write('fake/space/file', String(2040 * mebibyte));
      assert.equal((await compactEtcd(access, params)).changed, true);
    });
  });

  describe('live data after compaction', { concurrency }, () => {
    it('fits if it is far enough below the quota', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 900);
      assert.match((await verifyObjectsFit(access, params)).sentence, /900 MiB of the 2.0 GiB/);
    });

    it('does not fit if it fills the quota, and the largest resource types are reported', async (t) => {
      const { masters, access } = fullEtcd(t);
      const value = Buffer.alloc(3000).toString('base64');
      const kv = (key: string) => ({ key: Buffer.from(key).toString('base64'), value });
      const pages = {
        'AA==': {
          more: true,
          count: '3',
          kvs: [kv('/registry/configmaps/a/b'), kv('/registry/configmaps/a/c')],
        },
        [Buffer.from('/registry/configmaps/a/c\0').toString('base64')]: {
          count: '1',
          kvs: [kv('/registry/apps.example.org/widgets/a/b')],
        },
      };
      for (const name of names)
        for (const [key, page] of Object.entries(pages))
          masters.of(name).write(`fake/space/pages/${key}`, JSON.stringify(page));
      await assert.rejects(
        verifyObjectsFit(access, params),
        fails('LiveObjectsFill', /configmaps \(2 objects, 6 KiB\) and apps.example.org\/widgets \(1 object/),
      );
    });
  });

  describe('live objects that fill the quota but cannot be measured', { concurrency }, () => {
    it('still require manual deletion', async (t) => {
      const { access } = fullEtcd(t);
      const run: typeof access.transport.run = (call) =>
        call.args?.includes('objects')
          ? Promise.reject(failure('OutcomeUnknown', 'the local member could not list its objects'))
          : access.transport.run(call);
      const verifying = verifyObjectsFit({ ...access, transport: { ...access.transport, run } }, params);
      await assert.rejects(
        verifying,
        fails(
          'LiveObjectsFill',
          /Could not determine the largest resource types: the local member could not list/,
        ),
      );
    });
  });

  describe('defragmentation', { concurrency }, () => {
    it('processes one member at a time, the leader last', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      const order: string[][] = [];
      for (let round = 0; round < 3; round++) {
        const { done, changed } = await defragmentNext(access, params);
        assert.deepEqual({ done, changed }, { done: round === 2, changed: true });
        order.push(mastersThatRan(masters, ' defrag'));
      }
      assert.deepEqual(order, [['master-0'], ['master-0', 'master-2'], names]);
      assert.equal((await defragmentNext(access, params)).done, true);
    });

    it('waits for a member that is still defragmenting after etcdctl timed out', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      masters.of('master-0').write('fake/space/slow', '');
      assert.equal((await defragmentNext(access, params)).changed, true);
      assert.equal(masters.of('master-0').read('fake/space/file'), String(300 * mebibyte));
    });

    it('is not retried after the kubelet has restarted the member', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      masters.of('master-0').write('fake/space/killed', '');
      await assert.rejects(
        defragmentNext(access, params),
        fails('NodeScriptFailed', /restarted during defragmentation/),
      );
      masters.of('master-0').remove('fake/space/killed');
      assert.equal((await defragmentNext(access, params)).changed, true, 'a manual retry still works');
    });

    it('checks free space on every disk after compaction', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      masters.of('master-2').write('fake/full', '');
      await assert.rejects(
        verifyObjectsFit(access, params),
        fails('PreconditionFailed', /master-2 has .* free/),
      );
    });

    it('does not start while another member is unresponsive', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      masters.of('master-2').write('fake/member-silent', '');
      await assert.rejects(
        defragmentNext(access, params),
        fails('OutcomeUnknown', /master-2 .*linearizable read/),
      );
      assert.deepEqual(mastersThatRan(masters, ' defrag'), []);
    });

    it('does not start on a disk without space for the copy', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      masters.of('master-0').write('fake/full', '');
      await assert.rejects(
        defragmentNext(access, params),
        fails('PreconditionFailed', /only 0 bytes are free/),
      );
      assert.deepEqual(mastersThatRan(masters, ' defrag'), []);
    });

    it('blocks all writes after a failure, until that member is restarted', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      const on = masters.of('master-0');
      on.write('fake/space/fails', '');
      await assert.rejects(
        defragmentNext(access, params),
        fails('NodeScriptFailed', /failed on this member: restart it before/),
      );
      on.remove('fake/space/fails');
      const message = /3.5.16 on master-0 failed.*restart that member before anything else is written/;
      for (const action of [defragmentNext, disarmNoSpace, compactEtcd])
        await assert.rejects(action(access, params), fails('PreconditionFailed', message));
      // etcd deletes this file at startup.
      on.remove(copy);
      on.write('fake/restarts', '1');
      assert.equal((await defragmentNext(access, params)).changed, true);
    });
  });

  describe('disarming the alarm', { concurrency }, () => {
    it('is refused while a database is over its quota', async (t) => {
      const { masters, access } = fullEtcd(t);
      setInUse(masters, 300);
      await defragmentNext(access, params);
      await assert.rejects(
        disarmNoSpace(access, params),
        fails('PreconditionFailed', /soon be raised again/),
      );
      assert.ok(masters.of('master-0').has('fake/etcd/alarm'));
    });

    it('disarms once, and changes nothing if the alarm is already cleared', async (t) => {
      const { masters, access } = fullEtcd(t);
      for (const name of names) masters.of(name).write('fake/space/file', String(300 * mebibyte));
      assert.equal((await disarmNoSpace(access, params)).changed, true);
      assert.equal(masters.of('master-0').has('fake/etcd/alarm'), false);
      assert.equal((await disarmNoSpace(access, params)).changed, false);
    });

    it('fails when the alarm is raised again immediately', async (t) => {
      const { masters, access } = fullEtcd(t);
      for (const name of names) masters.of(name).write('fake/space/file', String(300 * mebibyte));
      masters.writeShared('alarm-stays');
      await assert.rejects(disarmNoSpace(access, params), fails('PreconditionFailed', /still active/));
    });
  });
});
