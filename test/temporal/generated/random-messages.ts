import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Payload } from '@temporalio/common';
import * as fc from 'fast-check';
import type { Recovery } from '../support/recoveries.ts';
import type { Recoveries } from '../support/served-clusters.ts';

/** The run under test. Messages are sent over raw gRPC, because cpr's own client would never send them. */
export interface Target {
  recoveries: Recoveries;
  recovery: Recovery;
}

export interface Message {
  name: string;
  payloads: Payload[];
}

const completed = 3 as never;

/** Messages with any name and any payload, the same for each `seed`. Some are `approval` with one field corrupted. */
export function randomMessages(
  approval: Record<string, string>,
  seed: number,
  count: number,
): Promise<Message[]> {
  const payload = anyPayload(approval);
  const payloads = fc.oneof(
    { weight: 18, arbitrary: payload.map((only) => [only]) },
    { weight: 1, arbitrary: fc.array(payload, { maxLength: 0 }) },
    { weight: 1, arbitrary: fc.array(payload, { minLength: 2, maxLength: 2 }) },
  );
  const message = fc
    .tuple(fc.constantFrom(...names), payloads)
    .map(([name, all]) => ({ name, payloads: all }));
  // Without `unbiased`, fast-check favors the first and last choices.
  return fc.sample<Message>(message, { seed, numRuns: count, plugins: [fc.unbiased()] });
}

export async function sendSignal(
  { recoveries, recovery }: Target,
  { name, payloads }: Message,
): Promise<void> {
  await settled(
    recoveries.temporal.client.workflowService.signalWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId: recovery.workflowId },
      signalName: name,
      input: { payloads },
    }),
  );
}

export async function sendUpdate(
  { recoveries, recovery }: Target,
  { name, payloads }: Message,
): Promise<void> {
  const input = { name, args: { payloads }, header: { fields: {} } };
  await settled(
    recoveries.temporal.client.workflowService.updateWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId: recovery.workflowId },
      waitPolicy: { lifecycleStage: completed },
      request: { meta: { updateId: randomUUID(), identity: 'nobody' }, input },
    }),
  );
}

export async function sendQuery(
  { recoveries, recovery }: Target,
  { name, payloads }: Message,
): Promise<void> {
  const { workflowService } = recoveries.temporal.client;
  const query = { queryType: name, queryArgs: { payloads } };
  const execution = { workflowId: recovery.workflowId };
  await settled(workflowService.queryWorkflow({ namespace: 'default', execution, query }));
}

/** Sends a payload above the server's size limit. However the server handles it, the run must continue. */
export async function sendOversizedSignal(target: Target): Promise<void> {
  await sendSignal(target, { name: 'vote', payloads: [jsonPayload('x'.repeat(3_000_000))] });
}

/** Temporal retries a failed workflow task indefinitely, so even a finished run may have had one. */
export async function noTaskFailed(recovery: Recovery): Promise<void> {
  const { events } = await recovery.fetchHistory();
  const failed = (events ?? []).filter((event) => event.workflowTaskFailedEventAttributes);
  assert.deepEqual(
    failed.map((event) => event.workflowTaskFailedEventAttributes?.failure?.message),
    [],
  );
}

/** The server or the run may refuse the message in any way, but must respond. */
async function settled(sent: Promise<unknown>): Promise<void> {
  await sent.catch(() => {});
}

const commands = ['vote', 'resolveStep', 'abort', 'supersede'];
const names = [
  ...commands,
  ...commands,
  'vote',
  'state',
  'report',
  'Vote',
  '__temporal_anything',
  '__stack_trace',
  '\u0000',
  'constructor',
  '__proto__',
];

const encodings = ['json/plain', 'json/plain', 'binary/plain', 'binary/null', 'json/protobuf', 'no/such', ''];

const malformedTexts = [
  '{"gate":"plan-1"',
  '{"__proto__":{"decision":"approve"},"by":null}',
  '['.repeat(5_000),
  '1e999',
  '"\\ud800"',
  '',
];

const malformedData = fc.oneof(
  { weight: 60, arbitrary: fc.constantFrom(...malformedTexts).map((text) => Buffer.from(text)) },
  {
    weight: 10,
    arbitrary: fc.uint8Array({ minLength: 64, maxLength: 64 }).map((bytes) => Buffer.from(bytes)),
  },
  { weight: 9, arbitrary: fc.constant(Buffer.from('[]')) },
  // Rare, to keep the history small.
  { weight: 1, arbitrary: fc.constant(Buffer.from(JSON.stringify({ by: 'x'.repeat(200_000) }))) },
);

function anyPayload(approval: Record<string, string>): fc.Arbitrary<Payload> {
  const malformed = fc
    .tuple(fc.constantFrom(...encodings), malformedData)
    .map(([encoding, data]): Payload => ({ metadata: { encoding: Buffer.from(encoding) }, data }));
  return fc.oneof(
    { weight: 2, arbitrary: corrupted(approval).map(jsonPayload) },
    { weight: 3, arbitrary: malformed },
  );
}

/** The approval with one field changed to any type, omitted, or added. */
function corrupted(approval: Record<string, string>): fc.Arbitrary<Record<string, unknown>> {
  const name = fc.constantFrom(
    ...Object.keys(approval),
    'force',
    '__proto__',
    'toString',
    'stepId',
    'action',
  );
  const texts = ['', ' ', '\u202E', '\uD800', 'x'.repeat(20_000)];
  const value = fc.constantFrom<unknown>(
    undefined,
    null,
    0,
    1e308,
    true,
    [],
    {},
    [approval],
    approval,
    ...texts,
  );
  return fc
    .tuple(name, value)
    .map((field) => Object.fromEntries<unknown>([...Object.entries(approval), field]));
}

function jsonPayload(value: unknown): Payload {
  return { metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from(JSON.stringify(value)) };
}
