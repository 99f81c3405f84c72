import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whileBroken } from '../../../test/lab/faults/broken.ts';
import { makeSshShim, type SshShim } from '../../../test/lab/support/interrupt/ssh-shim.ts';
import {
  approve,
  type LabFixture,
  openLabFixture,
  waitForResult,
} from '../../../test/lab/support/lab-fixture.ts';
import { until } from '../../../test/temporal/support/processes.ts';
import { activityTimes, type ActivityTimes, approvedAt } from './history.ts';

const node = 'master-1';

/** From the history of one recovery, in milliseconds; NaN where it could not be measured. */
export interface ResumeTimes {
  /** The control plane observation after the approval. The baseline for the other times. */
  look: number;
  /** From the approval to the start of the first action, including the observation. */
  voteToAct: number;
  /** From `kill -9` during an activity to its next attempt, on a new worker on the same host. */
  sameHost: number;
  /** The same, with a worker already running on another host that shares only Temporal with the first. */
  anotherHost: number;
}

/**
 * Breaks a kubelet, approves its recovery, and kills the worker twice: during the backup, when a new worker replaces
 * it, and during credential installation, when a worker on another host continues.
 */
export async function measureResume(say: (text: string) => void): Promise<ResumeTimes> {
  await using stage = await openLabFixture();
  const shim = makeSshShim();
  const elsewhere = mkdtempSync(join(tmpdir(), 'cpr-bench-host-'));
  try {
    return await whileBroken(stage.lab, 'kubelet-anonymous', node, () =>
      recoverWithKills(stage, shim, elsewhere, say),
    );
  } finally {
    shim.remove();
    rmSync(elsewhere, { recursive: true, force: true });
  }
}

async function recoverWithKills(
  stage: LabFixture,
  shim: SshShim,
  elsewhere: string,
  say: (text: string) => void,
): Promise<ResumeTimes> {
  await stage.startWorker({ path: shim.directory });
  say('starting a recovery: break, observe, plan');
  shim.killAt({ script: 'back-up-kubelet', when: 'begun' });
  const recovery = await stage.recover();
  await approve(recovery);
  await until(() => shim.sprung());
  const firstDied = triggeredAt(shim);

  say('worker killed during the backup; starting a replacement');
  shim.holdAt({ script: 'install-bootstrap', when: 'begun' });
  const second = await stage.startWorker({ path: shim.directory });
  await until(() => shim.sprung());
  // Started only now, so that the activity is on the worker that will be killed.
  await stage.startWorker({ env: { HOME: elsewhere, XDG_CACHE_HOME: elsewhere, TMPDIR: elsewhere } });
  const secondDied = Date.now();
  await second.kill();
  shim.release();

  say('worker killed during credential installation; another host continues');
  await waitForResult(recovery);
  const times = await activityTimes(recovery);
  const backup = retriedActivity(times, 'backUpKubelet');
  const credential = retriedActivity(times, 'installBootstrapCredential');
  const observation = times.findLast(
    (each) => each.name === 'observeControlPlane' && each.endedAt < backup.scheduledAt,
  );
  return {
    look: observation ? observation.endedAt - observation.startedAt : NaN,
    voteToAct: backup.scheduledAt - (await approvedAt(recovery)),
    sameHost: backup.startedAt - firstDied,
    // If the held attempt timed out before the kill, nothing was measured.
    anotherHost: credential.startedAt > secondDied ? credential.startedAt - secondDied : NaN,
  };
}

function retriedActivity(times: ActivityTimes[], name: string): ActivityTimes {
  const found = times.find((each) => each.name === name);
  if (!found || found.attempt < 2)
    throw new Error(`${name} had no second attempt, so nothing could be measured`);
  return found;
}

function triggeredAt(shim: SshShim): number {
  return statSync(join(shim.directory, 'sprung')).ctimeMs;
}
