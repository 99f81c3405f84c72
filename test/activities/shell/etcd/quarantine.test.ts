import assert from 'node:assert/strict';
import { readdirSync, statSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { isFailure } from '../../../../activities/common/failure.ts';
import { killBefore, master, quarantined, run, treeOf } from '../../support/etcd/quarantine.ts';
import { fails } from '../../support/failures.ts';
import { runId } from '../../support/fakes/masters.ts';
import type { FakeNode } from '../../support/fakes/node.ts';

const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';
const member = 'var/lib/etcd/member';
const quarantine = `var/lib/etcd-quarantine-${runId}`;
const concurrency = 4;

/** Speeds up the shell clock so that tests do not wait for the 150-second timeout. */
function speedUpClock(on: FakeNode): void {
  on.write('fake/die', `[ "$0" = bash ] || return 0\nsleep() { SECONDS=$((SECONDS + 30)); }\n`);
}

/** Makes a command fail for matching arguments, as on a failing disk. */
function makeFail(on: FakeNode, command: string, pattern: string): void {
  on.write(
    'fake/die',
    `[ "$0" = bash ] || return 0
${command}() { case "$*" in ${pattern}) echo '${command}: Input/output error' >&2; return 1 ;; *) command ${command} "$@" ;; esac; }
`,
  );
}

describe('quarantine-etcd.sh', { concurrency }, () => {
  it('moves the data to quarantine on the same file system, and restores the manifest byte for byte', async (t) => {
    const on = master(t);
    const before = treeOf(on);
    const output = await run(on, 'quarantine-etcd.sh');
    assert.deepEqual({ ...output }, { changed: 'yes', directory: `/${quarantine}`, data: 'moved' });
    assert.equal(on.read(`${quarantine}/member/snap/db`), before[`${member}/snap/db`]);
    assert.equal(on.has(member), false);
    assert.equal(on.read(manifest), before[manifest]);
    assert.equal(statSync(join(on.root, quarantine)).mode & 0o777, 0o700);
  });

  it('moves nothing until the containers have stopped', async (t) => {
    const on = master(t);
    on.write('fake/pod-stuck', '');
    speedUpClock(on);
    await assert.rejects(run(on, 'quarantine-etcd.sh'), (error) => {
      return isFailure(error, 'NodeScriptFailed') && /did not stop/.test((error as Error).message);
    });
    assert.equal(on.read(`${member}/snap/db`), 'pages of a database');
    assert.equal(on.has(manifest), true, 'the manifest is back');
  });

  it('restores the manifest immediately and reports it when the data cannot be moved', async (t) => {
    for (const [command, pattern] of [
      ['mv', '*/var/lib/etcd/member*'],
      ['sync', '"-f "*'],
    ] as const) {
      const on = master(t);
      const before = on.read(manifest);
      makeFail(on, command, pattern);
      await assert.rejects(run(on, 'quarantine-etcd.sh'), (error) => {
        const { message } = error as Error;
        return isFailure(error, 'NodeScriptFailed') && /manifest is back/.test(message);
      });
      assert.equal(on.read(manifest), before, command);
      assert.equal(on.has(`${manifest.replace('etcd-pod', '.etcd-pod')}.cpr-${runId}`), false);
      on.write('fake/die', '');
      await run(on, 'quarantine-etcd.sh');
      assert.equal(on.read(`${quarantine}/member/snap/db`), 'pages of a database', 'a retry continues');
      assert.equal(on.read(manifest), before);
    }
  });

  it('reports where the manifest is saved when it cannot be restored either', async (t) => {
    const on = master(t);
    on.write(
      'fake/die',
      `[ "$0" = bash ] || return 0
mv() { case "$*" in */var/lib/etcd/member*) touch "$CPR_ROOT/fake/full"; return 1 ;; *) command mv "$@" ;; esac; }
cp() { [ ! -e "$CPR_ROOT/fake/full" ] && command cp "$@"; }
`,
    );
    await assert.rejects(run(on, 'quarantine-etcd.sh'), (error) => {
      const { message } = error as Error;
      return (
        isFailure(error, 'NodeScriptFailed') &&
        message.includes(
          `THE ETCD MANIFEST IS NOT IN PLACE and could not be restored: it is saved at /${quarantine}/etcd-pod.yaml`,
        )
      );
    });
  });

  it('restores the manifest even if an earlier attempt was killed and the retry fails', async (t) => {
    const on = master(t);
    const before = on.read(manifest);
    on.write('fake/pod-stuck', '');
    // The first sleep is in the wait for the pod, after the manifest was removed.
    on.write('fake/die', `[ "$0" = bash ] || return 0\nsleep() { kill -9 $$; }\n`);
    await assert.rejects(run(on, 'quarantine-etcd.sh'), fails('OutcomeUnknown'));
    assert.equal(on.has(manifest), false);
    speedUpClock(on);
    await assert.rejects(run(on, 'quarantine-etcd.sh'), /did not stop.*manifest is back/s);
    assert.equal(on.read(manifest), before);
  });

  it('does not assume that containers have stopped when the runtime is unresponsive', async (t) => {
    for (const [runtime, quoted] of [
      ['refused', /connection refused/],
      ['empty', /unexpected .*crictl pods/],
    ] as const) {
      const on = master(t);
      on.write('fake/runtime', runtime);
      speedUpClock(on);
      await assert.rejects(run(on, 'quarantine-etcd.sh'), quoted);
      assert.equal(on.has(member), true);
      assert.equal(on.has(manifest), true);
    }
  });

  it('keeps the quarantine inside /var/lib/etcd only if that is a separate file system', async (t) => {
    const shared = await quarantined(t);
    assert.deepEqual(readdirSync(join(shared.root, 'var/lib/etcd')), []);
    const on = master(t);
    on.write('fake/die', 'mountpoint() { [[ $2 = */var/lib/etcd ]]; }');
    assert.equal((await run(on, 'quarantine-etcd.sh'))['directory'], `/var/lib/etcd/quarantine-${runId}`);
    // An existing quarantine is found whatever the layout is.
    on.write('fake/die', '');
    await run(on, 'restore-etcd.sh');
    assert.equal(on.read(`${member}/snap/db`), 'pages of a database');
  });

  it('changes nothing the second time, whatever a new etcd has written since', async (t) => {
    const on = master(t);
    await run(on, 'quarantine-etcd.sh');
    on.write(`${member}/snap/db`, 'data of the new member');
    assert.equal((await run(on, 'quarantine-etcd.sh'))['changed'], 'no');
    assert.equal(on.read(`${member}/snap/db`), 'data of the new member');
    assert.equal(on.read(`${quarantine}/member/snap/db`), 'pages of a database');
  });

  it('keeps a manifest that the operator wrote in the meantime', async (t) => {
    const on = master(t);
    killBefore(on, 8);
    await run(on, 'quarantine-etcd.sh').catch(() => {});
    on.write(manifest, '# revision 8\n');
    await run(on, 'quarantine-etcd.sh');
    assert.equal(on.read(manifest), '# revision 8\n');
  });

  it('changes nothing when there is no manifest', async (t) => {
    const on = master(t);
    unlinkSync(join(on.root, manifest));
    await assert.rejects(run(on, 'quarantine-etcd.sh'), fails('PreconditionFailed'));
    assert.equal(on.has(`${member}/snap/db`), true);
  });
});

describe('restore-etcd.sh', { concurrency }, () => {
  it('restores everything once, and leaves nothing of the run behind', async (t) => {
    const wanted = treeOf(master(t));
    const on = await quarantined(t);
    assert.equal((await run(on, 'restore-etcd.sh'))['changed'], 'yes');
    assert.deepEqual(treeOf(on), wanted);
    assert.equal(on.has(quarantine), false);
    assert.equal((await run(on, 'restore-etcd.sh'))['changed'], 'no');
  });

  it('restores only the manifest when the member was removed', async (t) => {
    const on = await quarantined(t);
    const before = on.read(manifest);
    unlinkSync(join(on.root, manifest));
    const output = await run(on, 'restore-etcd.sh', 'manifest');
    assert.equal(output['changed'], 'yes');
    assert.equal(on.read(manifest), before);
    assert.equal(on.has(member), false);
    assert.equal(on.has(`${quarantine}/member/snap/db`), true);
  });

  it('never replaces new data with old data', async (t) => {
    const on = await quarantined(t);
    on.write(`${member}/snap/db`, 'data of the new member');
    await assert.rejects(run(on, 'restore-etcd.sh'), fails('PreconditionFailed'));
    assert.equal(on.read(`${member}/snap/db`), 'data of the new member');
    assert.equal(on.read(`${quarantine}/member/snap/db`), 'pages of a database');
    assert.equal(on.has(manifest), true);
  });

  it('restores the manifest immediately when the data cannot be moved back', async (t) => {
    const on = await quarantined(t);
    const before = on.read(manifest);
    makeFail(on, 'mv', '*/member*');
    await assert.rejects(run(on, 'restore-etcd.sh'), /manifest is back/);
    assert.equal(on.read(manifest), before);
    assert.equal(on.has(`${quarantine}/member/snap/db`), true);
  });

  it('blocks a late quarantine attempt', async (t) => {
    const on = master(t);
    await run(on, 'restore-etcd.sh');
    await assert.rejects(run(on, 'quarantine-etcd.sh'), fails('PreconditionFailed'));
    assert.equal(on.has(`${member}/snap/db`), true);
  });
});
