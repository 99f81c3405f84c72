import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compactEtcd, verifyObjectsFit } from '../../../activities/etcd-space/history.ts';
import { defragmentNext, disarmNoSpace } from '../../../activities/etcd-space/space.ts';
import { failure } from '../../../activities/failure.ts';
import { fails } from '../support/failures.ts';
import { fullEtcd, hasInUse, mebibyte, names, spacePins } from '../support/fakes/full-etcd.ts';
import type { FakeMasters } from '../support/fakes/masters.ts';

const concurrency = 2;
const pins = spacePins();
const copy = 'var/lib/etcd/member/snap/db.tmp.1';

/** What etcd itself was asked to do, by master. */
function asked(masters: FakeMasters, command: string): string[] {
  return names.filter((name) =>
    masters
      .of(name)
      .calls()
      .some((call) => call.includes(command)),
  );
}

describe('compacting', { concurrency }, () => {
  it('is done once, through the executor, at the revision that the cluster has', async (t) => {
    const { masters, reach } = fullEtcd(t);
    const first = await compactEtcd(reach, pins);
    assert.equal(first.changed, true);
    assert.match(first.sentence, /up to revision 4711 was removed/);
    assert.deepEqual(asked(masters, 'compaction 4711 --physical'), ['master-0']);
    const second = await compactEtcd(reach, pins);
    assert.equal(second.changed, false);
  });
});

describe('compacting what somebody has healed since the vote', { concurrency }, () => {
  it('removes no history, unless a file is still almost full', async (t) => {
    const { masters, reach } = fullEtcd(t);
    masters.of('master-0').remove('fake/etcd/alarm');
    hasInUse(masters, 300);
    for (const name of names) masters.of(name).write('fake/space/file', String(310 * mebibyte));
    const { changed, sentence } = await compactEtcd(reach, pins);
    assert.deepEqual([changed, asked(masters, 'compaction')], [false, []]);
    assert.match(sentence, /takes writes again/);
    masters.of('master-2').write('fake/space/file', String(2040 * mebibyte));
    assert.equal((await compactEtcd(reach, pins)).changed, true);
  });
});

describe('what is left without history', { concurrency }, () => {
  it('fits if it leaves room below the quota', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 900);
    assert.match(
      (await verifyObjectsFit(reach, pins)).sentence,
      /900 MiB are in use, and the quota is 2.0 GiB/,
    );
  });

  it('does not if objects alone fill it, and the largest kinds are named', async (t) => {
    const { masters, reach } = fullEtcd(t);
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
      verifyObjectsFit(reach, pins),
      fails('LiveObjectsFill', /configmaps \(2 objects, 0 MiB\) and apps.example.org\/widgets \(1 object/),
    );
  });
});

describe('objects that fill it and cannot be weighed', { concurrency }, () => {
  it('are for people to delete all the same', async (t) => {
    const { reach } = fullEtcd(t);
    const run: typeof reach.transport.run = (call) =>
      call.args?.includes('objects')
        ? Promise.reject(failure('OutcomeUnknown', 'its member does not list its objects'))
        : reach.transport.run(call);
    const proof = verifyObjectsFit({ ...reach, transport: { ...reach.transport, run } }, pins);
    await assert.rejects(proof, fails('LiveObjectsFill', /could not be learnt: its member does not list/));
  });
});

describe('defragmenting', { concurrency }, () => {
  it('takes one member after another, the leader last, and then none', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    const order: string[][] = [];
    for (let round = 0; round < 3; round++) {
      const { done, changed } = await defragmentNext(reach, pins);
      assert.deepEqual({ done, changed }, { done: false, changed: true });
      order.push(asked(masters, ' defrag'));
    }
    assert.deepEqual(order, [['master-0'], ['master-0', 'master-2'], names]);
    assert.equal((await defragmentNext(reach, pins)).done, true);
  });

  it('waits for a member that is defragmented when nobody waits any more', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    masters.of('master-0').write('fake/space/slow', '');
    assert.equal((await defragmentNext(reach, pins)).changed, true);
    assert.equal(masters.of('master-0').read('fake/space/file'), String(300 * mebibyte));
  });

  it('is not retried after the kubelet has restarted the member', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    masters.of('master-0').write('fake/space/killed', '');
    await assert.rejects(
      defragmentNext(reach, pins),
      fails('NodeScriptFailed', /restarted during its defragmentation/),
    );
    masters.of('master-0').remove('fake/space/killed');
    assert.equal((await defragmentNext(reach, pins)).changed, true, 'a person can still retry');
  });

  it('is checked for room on every disk once the history is gone', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    masters.of('master-2').write('fake/full', '');
    await assert.rejects(verifyObjectsFit(reach, pins), fails('PreconditionFailed', /master-2 has .* free/));
  });

  it('begins with none while another member does not answer', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    masters.of('master-2').write('fake/member-silent', '');
    await assert.rejects(
      defragmentNext(reach, pins),
      fails('OutcomeUnknown', /master-2 answers no linearizable read/),
    );
    assert.deepEqual(asked(masters, ' defrag'), []);
  });

  it('does not begin on a disk without room for the copy', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    masters.of('master-0').write('fake/full', '');
    await assert.rejects(defragmentNext(reach, pins), fails('PreconditionFailed', /only 0 bytes are free/));
    assert.deepEqual(asked(masters, ' defrag'), []);
  });

  it('stops all that would write once it has failed, until that member was restarted', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    const on = masters.of('master-0');
    on.write('fake/space/fails', '');
    await assert.rejects(
      defragmentNext(reach, pins),
      fails('NodeScriptFailed', /restart this member before/),
    );
    on.remove('fake/space/fails');
    const words = /3.5.16 on master-0 has failed.*restart that member before anything else is written/;
    for (const act of [defragmentNext, disarmNoSpace, compactEtcd])
      await assert.rejects(act(reach, pins), fails('PreconditionFailed', words));
    // As etcd does when it starts.
    on.remove(copy);
    assert.equal((await defragmentNext(reach, pins)).changed, true);
  });
});

describe('disarming', { concurrency }, () => {
  it('is refused while a file is over its quota', async (t) => {
    const { masters, reach } = fullEtcd(t);
    hasInUse(masters, 300);
    await defragmentNext(reach, pins);
    await assert.rejects(disarmNoSpace(reach, pins), fails('PreconditionFailed', /soon be back/));
    assert.ok(masters.of('master-0').has('fake/etcd/alarm'));
  });

  it('ends the alarm once, and says so if it is gone already', async (t) => {
    const { masters, reach } = fullEtcd(t);
    for (const name of names) masters.of(name).write('fake/space/file', String(300 * mebibyte));
    assert.equal((await disarmNoSpace(reach, pins)).changed, true);
    assert.equal(masters.of('master-0').has('fake/etcd/alarm'), false);
    assert.equal((await disarmNoSpace(reach, pins)).changed, false);
  });

  it('fails when the alarm is raised again at once', async (t) => {
    const { masters, reach } = fullEtcd(t);
    for (const name of names) masters.of(name).write('fake/space/file', String(300 * mebibyte));
    masters.tell('alarm-stays');
    await assert.rejects(disarmNoSpace(reach, pins), fails('PreconditionFailed', /still raised/));
  });
});
