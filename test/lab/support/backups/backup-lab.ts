import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import type { StoredBackup } from '../../../../domain/backups/backup.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { ensureCommands } from '../../../../lab/host/requirements.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { layoutOf } from '../../../../lab/kubeadm/paths.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { mustRun } from '../../../../lib/process.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { cpr, runCpr } from '../cpr.ts';
import type { LabFixture } from '../lab-fixture.ts';

export const identityOf = (lab: Lab) => join(lab.dir, 'snapshots.identity');

export const onAll = (lab: Lab, script: string) =>
  Promise.all(lab.masters.map((node) => on(lab, node, 'bash', '-ec', script)));

export async function backUp(fixture: LabFixture, exitCode = 0): Promise<StoredBackup> {
  return JSON.parse(await cpr(fixture, ['snapshots', 'create', fixture.lab.name, '-o', 'json'], exitCode));
}

export async function storedRuns(fixture: LabFixture): Promise<string[]> {
  const listed = await cpr(fixture, ['snapshots', 'list', fixture.lab.name, '-o', 'json']);
  return (JSON.parse(listed) as { run: string }[]).map(({ run }) => run);
}

/** No file or process of a backup is on any master. */
export async function untilNothingLeft(lab: Lab): Promise<void> {
  const script = `ls -d /var/lib/cpr-backup /proc/[0-9]*/root/tmp/cpr-backup 2>/dev/null || :; grep -ls 'unix://peer:[0]' /proc/[0-9]*/cmdline || :`;
  await waitUntil('nothing is left', async () => (await onAll(lab, script)).join('').trim() || true, {
    withinMs: 20_000,
  });
}

/**
 * Runs `script` on a master just after it has saved the snapshot, whose path is in `$snapshot`. The hook replaces `tar`,
 * which the backup calls next.
 */
export async function afterSnapshot(t: TestContext, lab: Lab, script: string): Promise<void> {
  const hook = `#!/bin/bash
if [[ $* == *--verbatim-files-from* ]]; then
  snapshot=$(ls /var/lib/cpr-backup/snapshot_*.db /proc/[0-9]*/root/tmp/cpr-backup/snapshot_*.db 2>/dev/null | head -n1)
  ( ${script} ) >&2
fi
exec /usr/bin/tar "$@"`;
  await onAll(lab, `echo ${btoa(hook)} | base64 -d >/usr/local/sbin/tar; chmod +x /usr/local/sbin/tar`);
  t.after(() => onAll(lab, 'rm -f /usr/local/sbin/tar'));
}

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-backup-'));
  after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** The first `sh` code block under a heading of a page in docs/, or a later one. */
export function documented(heading: string, index = 0, name = 'backups'): string {
  const page = readFileSync(new URL(`../../../../docs/${name}.md`, import.meta.url), 'utf8');
  const blocks = [...page.slice(page.indexOf(`# ${heading}\n`)).matchAll(/```sh\n(.*?)```/gs)];
  return blocks[index]![1]!;
}

export const ensureAge = () =>
  ensureCommands(
    [{ command: 'age', package: 'age', why: 'to decrypt a backup without cpr' }],
    silentProgress(),
  );

/** Fetches the newest backup and unpacks it with the real age, as documented. Returns the directory of its files. */
export async function unpackWithAge(fixture: LabFixture): Promise<string> {
  const cwd = temporaryDirectory();
  await ensureAge();
  await cpr(fixture, ['snapshots', 'fetch', fixture.lab.name, `--out=${cwd}`]);
  await mustRun(['cp', identityOf(fixture.lab), 'identity.txt'], { cwd });
  await mustRun(['bash', '-eo', 'pipefail', '-c', documented('Restore without cpr')], { cwd });
  return join(cwd, 'backup');
}

/** Takes seconds, and leaves the cluster as it is. */
export function testOneBackup(fixture: LabFixture): void {
  const { lab } = fixture;

  test('a backup is tested, leaves nothing on the masters, and unpacks with age to its two files', async (t) => {
    t.diagnostic(await cpr(fixture, ['snapshots', 'create', lab.name]));
    const { record } = await backUp(fixture);
    const { test: restoreTest, versions } = record.backup!;
    assert.ok(restoreTest.result === 'passed');
    assert.equal(restoreTest.comparedWith === record.node, lab.masters.length === 1);
    assert.match(versions.kubernetes ?? '', /^v1\./);
    await untilNothingLeft(lab);
    t.diagnostic(await cpr(fixture, ['snapshots', 'list', lab.name]));

    const directory = await unpackWithAge(fixture);
    const [snapshot = '', resources = '', ...others] = readdirSync(directory);
    assert.match(
      `${snapshot} ${resources} ${others.length}`,
      /^snapshot_.*\.db static_kuberesources_.*\.tar\.gz 0$/,
    );
    const { stdout: sum } = await mustRun(['sha256sum', join(directory, snapshot)]);
    assert.equal(sum.split(' ')[0], record.sha256);
    const { stdout: files } = await mustRun(['tar', '-tzf', join(directory, resources)]);
    const expected =
      lab.platform === 'kubeadm'
        ? [
            new RegExp(`^${layoutOf(lab).pki.slice(1)}/etcd/ca\\.key$`, 'm'),
            /^etc\/kubernetes\/manifests\/etcd\.yaml$/m,
            /^var\/lib\/kubelet\/config\.yaml$/m,
          ]
        : ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map(
            (name) => new RegExp(`^static-pod-resources/${name}-pod-\\d+/`, 'm'),
          );
    for (const file of expected) assert.match(files, file);
  });
}

/** What every platform must do. */
export function testBackups(fixture: LabFixture): void {
  const { lab } = fixture;
  testOneBackup(fixture);

  const marker = 'will-be-damaged';
  const damage = `sed -i 's/${marker}/WILL-BE-DAMAGED/g' "$snapshot"`;
  const newTrailer =
    'truncate -s -32 "$snapshot"; openssl dgst -sha256 -binary "$snapshot" >/tmp/sum; cat /tmp/sum >>"$snapshot"';
  for (const [what, script, error] of [
    ['a damaged snapshot', damage, /restore test failed: .*snapshot restore: .*sha256/],
    [
      'a snapshot with altered data and a valid trailer',
      `${damage}; ${newTrailer}`,
      /restore test failed: .* has the hash/,
    ],
  ] as const)
    test(`${what} fails the restore test, and is not stored`, async (t) => {
      await lab.etcdctl('master-0', ['put', '/control-plane-recovery-test/damaged', marker]);
      await afterSnapshot(t, lab, script);
      const before = await storedRuns(fixture);
      const { stderr, code } = await runCreate(fixture);
      assert.equal(code, exitCodes.error);
      assert.match(stderr.replaceAll(/\s+/g, ' '), error);
      assert.deepEqual(await storedRuns(fixture), before);
      await untilNothingLeft(lab);
    });
}

export function runCreate(fixture: LabFixture) {
  return runCpr(fixture, ['snapshots', 'create', fixture.lab.name]);
}
