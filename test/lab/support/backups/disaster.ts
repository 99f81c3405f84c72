import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { cpr, runCpr } from '../cpr.ts';
import { enableEncryption } from '../encryption.ts';
import type { LabFixture } from '../lab-fixture.ts';
import { identityOf, onAll, storedRuns } from './backup-lab.ts';

export async function writeSecret(lab: Lab, name: string): Promise<void> {
  await lab.kubectl(['create', 'secret', 'generic', name, `--from-literal=key=value of ${name}`]);
}

export async function assertSecretReads(lab: Lab, name: string): Promise<void> {
  assert.equal(
    await lab.kubectl(['get', 'secret', name, '-o', 'jsonpath={.data.key}']),
    btoa(`value of ${name}`),
  );
}

/**
 * Encrypts a Secret at rest, waits for a scheduled backup in S3, destroys all etcd data and local snapshots, and runs the
 * restore command. The caller approves.
 */
export async function loseEverything(
  t: TestContext,
  fixture: LabFixture,
  destroyEtcd: () => Promise<unknown>,
) {
  const { lab } = fixture;
  await enableEncryption(lab);
  await writeSecret(lab, 'before');
  const before = await storedRuns(fixture);
  assert.match(await cpr(fixture, ['snapshots', 'schedule', lab.name]), /created \(every 1 min\)/);
  const isStored = async () => (await storedRuns(fixture)).some((run) => !before.includes(run)) || 'none yet';
  await waitUntil('a scheduled backup', isStored, { withinMs: 180_000, everyMs: 3000 });
  const [newest] = JSON.parse(await cpr(fixture, ['snapshots', 'list', lab.name, '-o', 'json']));
  assert.match(newest.path, /^s3:/);
  assert.deepEqual([newest.backup.test.result, newest.backup.encryptionKeys], ['passed', ['aescbc:1']]);

  await destroyEtcd();
  await onAll(lab, 'rm -rf /var/lib/etcd?* /home/core/{assets/,}backup');
  rmSync(join(lab.dir, 'snapshots'), { recursive: true, force: true });
  const restore = [
    'snapshots',
    'restore',
    lab.name,
    `--identity=${identityOf(lab)}`,
    '--by=ada',
    '--timeout=100s',
  ];
  const { code, stdout, stderr } = await runCpr(fixture, restore);
  t.diagnostic(stderr + stdout);
  assert.equal(code, 6, stderr + stdout);
}

/** The Secret is back, and the key never reached Temporal. */
export async function assertRestored({ lab, temporal }: LabFixture): Promise<void> {
  await assertSecretReads(lab, 'before');
  for await (const { workflowId, runId } of temporal.client.workflow.list()) {
    const history = JSON.stringify(
      await temporal.client.workflow.getHandle(workflowId, runId).fetchHistory(),
    );
    for (const [, data = ''] of history.matchAll(/"data":"([^"]+)"/g))
      assert.doesNotMatch(atob(data), /AGE-SECRET-KEY|PRIVATE KEY|secret-of-cpr/);
  }
}
