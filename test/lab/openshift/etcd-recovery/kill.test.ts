import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import type { WorkerProcess } from '../../../temporal/support/worker-process.ts';
import { recoverFrom } from '../../support/etcd/cases.ts';
import { memberLines } from '../../support/etcd/operator.ts';
import { openEtcdFixture, untilRun } from '../../support/etcd/recoveries.ts';
import { type Breakpoint, makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { labs, useLab } from '../../support/use-lab.ts';

const lab = await useLab(labs.openshift);
// Other files cover the default of two observations two minutes apart.
const fixture = await openEtcdFixture({ seenFor: '20s' });
const shim = makeSshShim();
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
});

const NODE = 'master-1';
const startWorker = () => fixture.startWorker({ path: shim.directory });
const COPIES = join(lab.dir, 'snapshots');

/** The script breakpoints at which successive workers are killed. */
const killedAt: readonly Breakpoint[] = [
  { script: 'snapshot-etcd', when: 'ended' },
  { script: 'quarantine-etcd', when: 'begun' },
  // etcd has applied the removal, but the worker has not received the result.
  { script: 'change-member', when: 'ended' },
];
/** Steps that only wait. The worker is killed during these too. */
const killedWhile = ['await-voter', 'verify'];

test('five workers are killed at five steps of one recovery, and the sixth completes it normally', async (t) => {
  const before = await memberLines(lab, 'master-0');
  const copies = copiesNow();
  const [first, ...others] = killedAt;
  shim.killAt(first!);
  let worker = await startWorker();
  const { state } = await recoverFrom(t, fixture, {
    fault: 'etcd-data-corrupt',
    node: NODE,
    async meanwhile(recovery) {
      await worker.ended;
      for (const instruction of others) {
        shim.killAt(instruction);
        worker = await startWorker();
        await worker.ended;
      }
      worker = await startWorker();
      for (const step of killedWhile) worker = await killWhile(recovery, step, worker);
    },
    kept(paths) {
      assert.equal(paths.filter((path) => path.includes('quarantine-')).length, 1, paths.join('\n'));
      assert.equal(paths.filter((path) => path.includes('/etcd-recovery/')).length, 1, paths.join('\n'));
    },
  });
  await worker.kill();
  assert.ok(state.steps.every((step) => ['done', 'already-so'].includes(step.state)));
  const now = await memberLines(lab, 'master-0');
  assert.equal(idsOf(now).filter((id) => !idsOf(before).includes(id)).length, 1, 'one member is new');
  const made = copiesNow().filter((file) => !copies.includes(file));
  const encrypted = made.filter((file) => file.endsWith('.age'));
  assert.equal(encrypted.length, 1, `one copy: ${made.join(', ')}`);
  assert.deepEqual(made, [encrypted[0], `${encrypted[0]}.json`], 'the copy has a metadata file');
  for (const file of made) assert.equal(statSync(join(COPIES, file)).mode & 0o777, 0o600, file);
});

test('the run continues after Temporal is killed during the wait for the new member', async (t) => {
  const worker = await startWorker();
  await recoverFrom(t, fixture, {
    fault: 'etcd-data-lost',
    node: NODE,
    async meanwhile(recovery) {
      await untilStep(recovery, 'await-voter');
      await fixture.temporal.killServer();
      await sleep(2000);
      await fixture.temporal.startServerAgain();
    },
  });
  await worker.kill();
});

async function untilStep(recovery: Recovery, step: string): Promise<void> {
  const reached = ['running', 'done', 'already-so'];
  await untilRun(recovery, step, ({ steps }) =>
    steps.some(({ id, state }) => id === step && reached.includes(state)),
  );
}

async function killWhile(recovery: Recovery, step: string, worker: WorkerProcess): Promise<WorkerProcess> {
  await untilStep(recovery, step);
  await worker.kill();
  return startWorker();
}

function copiesNow(): string[] {
  try {
    const names = readdirSync(COPIES, { recursive: true, encoding: 'utf8' });
    return names.filter((name) => statSync(join(COPIES, name)).isFile()).toSorted();
  } catch {
    return [];
  }
}

function idsOf(lines: string[]): string[] {
  return lines.map((line) => line.split(', ')[0] ?? '');
}
