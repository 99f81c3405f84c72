import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { defaultPayloadConverter } from '@temporalio/common';
import { messageOf } from '../../../../domain/text.ts';
import { poll } from '../../../../lib/wait.ts';
import { type HealthCheckResult, runbookQueue } from '../../../../workflows/messages.ts';
import { ownLab } from '../../../lab-long/support/own-lab.ts';
import { type LabFixture, openLabFixture } from '../../../lab/support/lab-fixture.ts';
import { catalog, type RecordedFault, type RecordedLab } from './catalog.ts';
import { directory, expectedPath, readExpected, type Recording, summaryOf } from './recordings.ts';

/** `npm run record [-- --missing] [LAB | LAB/FAULT]…`: breaks labs, and records what a health check observes. */
const { values, positionals } = parseArgs({
  options: { missing: { type: 'boolean' } },
  allowPositionals: true,
});

/** A Lease must become stale, and a pending CSR is ignored for two minutes. */
const patience = { everyMs: 10_000, timeoutMs: 180_000 };

const pathOf = (name: string) => join(directory, `${name}.json.gz`);

for (const [labName, lab] of Object.entries(catalog)) {
  const faults = lab.faults.filter((fault) => isSelected(labName, `${labName}/${fault.name}`));
  while (faults.length > 0) await recordOnNewLab(labName, lab, faults);
}

function isSelected(lab: string, name: string): boolean {
  if (values.missing && existsSync(pathOf(name))) return false;
  return positionals.length === 0 || positionals.includes(lab) || positionals.includes(name);
}

/** Takes faults from the queue until one of them leaves the lab broken. */
async function recordOnNewLab(labName: string, { platform, options }: RecordedLab, queue: RecordedFault[]) {
  await using cleanups = new AsyncDisposableStack();
  const { lab, close } = await ownLab('record', '10.63.0', platform, options);
  cleanups.defer(close);
  const fixture = cleanups.use(await openLabFixture());
  await fixture.startWorker();
  for (let fault = queue.shift(); fault; fault = queue.shift()) {
    const name = `${labName}/${fault.name}`;
    try {
      await fault.inject(lab);
      await record(fixture, name);
      if (!fault.revert) return;
      await fault.revert(lab);
      const isWell = async () => (await check(fixture)).summary === 'no fault';
      if (!(await poll(isWell, { everyMs: 3000, timeoutMs: 90_000 }))) return;
    } catch (error) {
      console.error(`${name}: ${messageOf(error)}`);
      process.exitCode = 1;
      return;
    }
  }
}

/** Waits for the expected result. A new fault has none, so it waits until three checks agree. */
async function record(fixture: LabFixture, name: string): Promise<void> {
  const expected = name.endsWith('/healthy') ? 'no fault' : readExpected()[name];
  const seen: string[] = [];
  const isSettled = ({ summary }: { summary: string }) =>
    expected === undefined
      ? seen.push(summary) >= 3 && summary !== 'no fault' && new Set(seen.slice(-3)).size === 1
      : summary === expected;
  const { summary, workflowId } = await poll(() => check(fixture), { ...patience, until: isSettled });
  if (summary !== (expected ?? summary)) throw new Error(`expected "${expected}", found "${summary}"`);
  mkdirSync(dirname(pathOf(name)), { recursive: true });
  writeFileSync(pathOf(name), gzipSync(JSON.stringify(await recordingOf(fixture, workflowId))));
  const entries = Object.entries({ ...readExpected(), [name]: summary });
  const sorted = Object.fromEntries(entries.toSorted(([one], [other]) => one.localeCompare(other, 'en')));
  writeFileSync(expectedPath, `${JSON.stringify(sorted, null, 2)}\n`);
  console.log(`${name}: ${summary}`);
}

async function check({ temporal, lab }: LabFixture) {
  const workflowId = `record-${crypto.randomUUID()}`;
  const { findings }: HealthCheckResult = await temporal.client.workflow.execute('HealthCheck', {
    workflowId,
    taskQueue: runbookQueue,
    args: [{ cluster: lab.name, propose: false }],
  });
  return { workflowId, summary: summaryOf(findings) };
}

async function recordingOf({ temporal }: LabFixture, workflowId: string): Promise<Recording> {
  const { events } = await temporal.client.workflow.getHandle(workflowId).fetchHistory();
  const inputs = new Map<string, unknown>();
  for (const { activityTaskScheduledEventAttributes: scheduled } of events ?? []) {
    const [payload] = scheduled?.input?.payloads ?? [];
    if (payload) inputs.set(scheduled!.activityType!.name!, defaultPayloadConverter.fromPayload(payload));
  }
  const decisions = [...inputs].filter(([activity]) => activity.startsWith('decide'));
  return {
    diagnosis: inputs.get('diagnoseObservation') as Recording['diagnosis'],
    decisions: Object.fromEntries(
      decisions.map(([activity, input]) => [activity.replace('decide', ''), input as object]),
    ),
  };
}
