import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkOutRelease, noRelease } from '../../../support/released.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { runCpr } from '../../support/cpr.ts';
import { requireHealthyEtcd } from '../../support/etcd/cases.ts';
import { assertEtcdHealthy } from '../../support/etcd/health.ts';
import { assertDataLossMatchesPlan, openRestoreFixture } from '../../support/etcd/restore-fixture.ts';
import { reached } from '../../support/interrupt/reached.ts';
import { makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { removeRetained } from '../../support/leftovers.ts';
import { labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

/** The last release whose quarantine is inside the data directory. */
const released = 'a11d06fd';
const restore = await openRestoreFixture(labs.openshift);
const { lab, fixture } = restore;

test(
  `this worker finishes a restore that release ${released} took past its point of no return`,
  { skip: await noRelease(released) },
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'cpr-upgrade-'));
    const shim = makeSshShim();
    t.after(() => {
      shim.remove();
      rmSync(directory, { recursive: true });
    });
    const release = await checkOutRelease(released, join(directory, 'release'));
    const old = await fixture.startWorker({ entry: join(release, 'worker/main.ts'), path: shim.directory });
    await requireHealthyEtcd(lab);
    const writer = await startWriter(lab);
    t.after(() => writer.stop());
    await restore.loseQuorumExceptOn('master-0');
    await restore.recover('--runbook=EtcdQuorumRestore');
    shim.killAt({ script: 'start-etcd', when: 'ended' });
    const params = await restore.approve(t);
    await reached(shim, restore.current());
    await old.kill();

    await fixture.startWorker();
    await restore.expectOutcome(t, 'healed');
    await assertDataLossMatchesPlan(t, writer, params);
    await assertEtcdHealthy(lab);
    const { stdout } = await runCpr(fixture, ['diagnose', lab.name, '-o', 'json']);
    assert.ok(stdout.includes(`/var/lib/etcd/quarantine-${params.runId}`), 'the old quarantine is found');
    await removeRetained(lab);
    await assertHealthyAndClean(fixture);
  },
);
