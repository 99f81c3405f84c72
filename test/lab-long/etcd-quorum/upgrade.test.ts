import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCpr } from '../../lab/support/cpr.ts';
import { reached } from '../../lab/support/interrupt/reached.ts';
import { makeSshShim } from '../../lab/support/interrupt/ssh-shim.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { checkOutRelease, noRelease, released } from '../../support/released.ts';
import { requireWhole } from '../support/etcd-cases.ts';
import { assertWhole } from '../support/etcd-health.ts';
import { assertAsPromised, openNight } from './support/night.ts';

const night = await openNight('quoup', '10.67.0', 'main');
const { lab, fixture: stage } = night;

test(
  `this worker finishes a restore that release ${released} took past its point of no return`,
  { skip: await noRelease() },
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'cpr-upgrade-'));
    const shim = makeSshShim();
    t.after(() => {
      shim.remove();
      rmSync(directory, { recursive: true });
    });
    const release = await checkOutRelease(join(directory, 'release'));
    const old = await stage.startWorker({ entry: join(release, 'worker/main.ts'), path: shim.directory });
    await requireWhole(lab);
    const writer = await startWriter(lab);
    t.after(() => writer.stop());
    await night.break('etcd-quorum-lost', 'master-0');
    await night.recover('--runbook=EtcdQuorumRestore');
    shim.killAt({ script: 'start-etcd', when: 'ended' });
    const pins = await night.approve(t);
    await reached(shim, night.current());
    await old.kill();

    await stage.startWorker();
    await night.expectOutcome(t, 'healed');
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
    const { stdout } = await runCpr(stage, ['diagnose', lab.name, '-o', 'json']);
    assert.ok(stdout.includes(`/var/lib/etcd/quarantine-${pins.runId}`), 'the old quarantine is found');
  },
);
