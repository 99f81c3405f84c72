import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { defaultPayloadConverter } from '@temporalio/common';
import { messageOf } from '../../../../domain/text.ts';
import { labDown, labUp, openLab } from '../../../../lab/lab.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { poll } from '../../../../lib/wait.ts';
import { type HealthCheckResult, runbookQueue } from '../../../../workflows/messages.ts';
import { catalog, type RecordedFault } from '../../../lab/faults/catalog.ts';
import { type LabFixture, openLabFixture } from '../../../lab/support/lab-fixture.ts';
import { labs } from '../../../lab/support/use-lab.ts';
import {
  directory,
  expectedPath,
  problemsWith,
  readExpected,
  type Recording,
  summaryOf,
} from './recordings.ts';

/** `npm run record [-- --missing] [LAB | LAB/FAULT]…`: breaks labs, and records what a health check observes. */
const { values, positionals } = parseArgs({
  options: { missing: { type: 'boolean' } },
  allowPositionals: true,
});

/** A Lease must become stale, and a pending CSR is ignored for two minutes. */
const patience = { everyMs: 5000, timeoutMs: 180_000 };

process.env['CPR_LAB_NAME'] ??= 'record';
process.env['CPR_LAB_SUBNET'] ??= '10.63.0';

const pathOf = (name: string) => join(directory, `${name}.json.gz`);

for (const labName of Object.keys(catalog) as (keyof typeof catalog)[]) {
  const faults = catalog[labName].filter((fault) => isSelected(labName, `${labName}/${fault.name}`));
  while (faults.length > 0) await recordOnNewLab(labName, faults);
}

function isSelected(lab: string, name: string): boolean {
  if (values.missing && existsSync(pathOf(name))) return false;
  return positionals.length === 0 || positionals.includes(lab) || positionals.includes(name);
}

/** Takes faults from the queue until one of them leaves the lab broken. */
async function recordOnNewLab(labName: keyof typeof catalog, queue: RecordedFault[]) {
  await using cleanups = new AsyncDisposableStack();
  const progress = silentProgress();
  const wasRunning = (await openLab()) !== undefined;
  const lab = await labUp({ ...labs[labName], progress });
  if (!wasRunning) cleanups.defer(() => labDown({ progress }));
  const fixture = cleanups.use(await openLabFixture());
  await fixture.startWorker();
  for (let fault = queue.shift(); fault; fault = queue.shift()) {
    const name = `${labName}/${fault.name}`;
    try {
      await fault.inject(lab);
      await record(fixture, name, fault);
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

/** Waits for the expected result. If a new fault has none, it waits until five checks agree. */
async function record(fixture: LabFixture, name: string, fault: RecordedFault): Promise<void> {
  const expected = name.endsWith('/healthy') ? 'no fault' : readExpected()[name];
  const seen: string[] = [];
  const isSettled = ({ summary, result }: Check) => {
    if (fault.cause) return problemsWith(fault, result).length === 0;
    if (expected !== undefined) return summary === expected;
    return seen.push(summary) >= 5 && summary !== 'no fault' && new Set(seen.slice(-5)).size === 1;
  };
  const { summary, result, workflowId } = await poll(() => check(fixture), { ...patience, until: isSettled });
  const problems = problemsWith(fault, result);
  if (summary !== (expected ?? summary)) problems.push(`expected "${expected}", found "${summary}"`);
  if (problems.length > 0) throw new Error(problems.join('; '));
  mkdirSync(dirname(pathOf(name)), { recursive: true });
  const text = JSON.stringify(await recordingOf(fixture, workflowId));
  writeFileSync(pathOf(name), gzipSync(text.replaceAll(fixture.lab.dir, '/lab')));
  const entries = Object.entries({ ...readExpected(), [name]: summary });
  const sorted = Object.fromEntries(entries.toSorted(([one], [other]) => one.localeCompare(other, 'en')));
  writeFileSync(expectedPath, `${JSON.stringify(sorted, null, 2)}\n`);
  console.log(`${name}: ${summary}`);
}

type Check = Awaited<ReturnType<typeof check>>;

async function check({ temporal, lab }: LabFixture) {
  const workflowId = `record-${crypto.randomUUID()}`;
  const result: HealthCheckResult = await temporal.client.workflow.execute('HealthCheck', {
    workflowId,
    taskQueue: runbookQueue,
    args: [{ cluster: lab.name, propose: false }],
  });
  return { workflowId, result, summary: summaryOf(result.findings) };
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
