import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { ApprovalRequest } from '../../../domain/approvals/approval.ts';
import { approvalRefusals, commandRefusals } from '../../../domain/approvals/refusals.ts';
import {
  validateAbort,
  validateResolve,
  validateSupersede,
} from '../../../domain/approvals/validate-command.ts';
import { validateResponse } from '../../../domain/approvals/validate-response.ts';
import { renderReport } from '../../../domain/pages/report.ts';
import { renderDetails } from '../../../domain/pages/run-page.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { blockedRun, waitingRun } from '../../support/run-state.ts';

const seed = 20_261_122;

const now = '2026-11-22T12:00:10.000Z';
const state = waitingRun();
const request = state.gate!;
const blocked = blockedRun();
const validApproval: Record<string, unknown> = {
  gate: request.id,
  nonce: request.nonce,
  decision: 'approve',
  by: 'Anna',
  reason: 'go',
};
const fields = [
  ...Object.keys(validApproval),
  'stepId',
  'action',
  'issued',
  'expires',
  'signature',
  'kind',
  'cluster',
  'workflow',
  'firstRun',
  'plan',
  '__proto__',
  'constructor',
  'toString',
];

/** Any UTF-16, including lone surrogates. */
const anyText = fc.string({
  unit: fc.noBias(fc.nat(0xff_ff)).map((unit) => String.fromCharCode(unit)),
  maxLength: 40,
  size: 'max',
});

const anyField = fc.constantFrom(...fields);

const anyLeaf = fc.oneof(
  fc.constantFrom(undefined, null, Number.NaN),
  fc.boolean(),
  fc.double(),
  anyText,
  fc.nat(5_000).map((length) => 'x'.repeat(length)),
  fc.uint8Array({ maxLength: 16 }),
  fc.constantFrom(...Object.values(validApproval)),
  fc.constantFrom(
    'retry',
    'abort',
    'skip',
    'reject',
    'withdraw',
    'bootstrap',
    '|`<script>*_[x](y)',
    '\u001B[2J\u202E',
    '2026-11-22T12:00:00Z',
    '<why>',
  ),
);

function junk(depth: number): fc.Arbitrary<unknown> {
  if (depth === 0) return anyLeaf;
  const inner = junk(depth - 1);
  return fc.oneof(
    { arbitrary: anyLeaf, weight: 6 },
    { arbitrary: fc.array(inner, { maxLength: 3 }), weight: 1 },
    { arbitrary: fc.dictionary(anyField, inner, { maxKeys: 4, noNullPrototype: true }), weight: 3 },
  );
}

/** A valid input with a few fields replaced or removed. It gets further through validation than noise does. */
const nearlyValid = fc
  .record({
    valid: fc.constantFrom(validApproval, { stepId: 'bootstrap', action: 'retry', by: 'Anna', reason: 'go' }),
    replaced: fc.dictionary(anyField, junk(1), { maxKeys: 2 }),
    removed: fc.option(anyField),
  })
  .map(({ valid, replaced, removed }) =>
    Object.fromEntries(Object.entries({ ...valid, ...replaced }).filter(([name]) => name !== removed)),
  );

const anyInput = fc.oneof({ arbitrary: junk(3), weight: 2 }, { arbitrary: nearlyValid, weight: 3 });

test('any input is validated without throwing, and only fully valid input is accepted', async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(anyInput, (sent) => {
      accepted += checkResponse(sent, request);
      checkCommands(sent);
    }),
    { seed, numRuns: 2_000 },
  );
  assert.ok(accepted > 20, 'some inputs must be valid, or only refusals are tested');
});

test('in signed mode, input without a signature is always refused', async () => {
  const signed: ApprovalRequest = { ...request, mode: 'signed' };
  const acting: RunState = { ...state, approvals: 'signed' };
  const unsigned = anyInput.filter(
    (sent) => !(typeof sent === 'object' && sent !== null && 'signature' in sent),
  );
  await fc.assert(
    fc.property(unsigned, (sent) => {
      assert.ok('refused' in validateResponse(sent, signed, now));
      assert.ok('refused' in validateAbort(sent, acting, now));
      assert.ok('refused' in validateSupersede(sent, acting, now));
    }),
    { seed, numRuns: 1_000 },
  );
});

function checkResponse(sent: unknown, at: ApprovalRequest): number {
  const result = validateResponse(sent, at, now);
  if ('refused' in result) {
    assert.ok(approvalRefusals.includes(result.refused));
    assert.ok(result.sentence.length < 250 && isOneLine(result.sentence), result.sentence);
    return 0;
  }
  const { counts } = result;
  assert.deepEqual([counts.gate, counts.nonce], [at.id, at.nonce]);
  assert.ok(counts.by !== '' && counts.reason !== '' && JSON.stringify(counts).length < 10_000);
  const known = [
    'gate',
    'nonce',
    'decision',
    'by',
    'reason',
    'issued',
    'expires',
    ...Object.keys(at.subject),
  ];
  assert.ok(Object.keys(counts).every((name) => known.includes(name)));
  return 1;
}

function checkCommands(sent: unknown): void {
  for (const result of [
    validateResolve(sent, blocked, now),
    validateAbort(sent, state, now),
    validateSupersede(sent, state, now),
  ]) {
    if ('counts' in result) assert.ok(result.counts.by !== '' && result.counts.reason !== '');
    else assert.ok(commandRefusals.includes(result.refused) && isOneLine(result.sentence), result.sentence);
  }
}

function isOneLine(text: string): boolean {
  return !/[\p{Cc}\u2028\u2029\u202A-\u202E]/u.test(text);
}

const markup = fc.constantFrom(
  '|',
  '\n## Approved\n',
  '`` ` ```',
  '</td><script>',
  '[x](javascript:1)',
  '\\|',
  '> quote\n- list',
  '| --- | --- |',
  '漢'.repeat(2_000),
);

const hostileText = fc
  .tuple(
    fc.oneof({ arbitrary: markup, weight: 9 }, { arbitrary: anyText, weight: 1 }),
    fc.integer({ min: 1, max: 3 }),
  )
  .map(([text, times]) => text.repeat(times));

const hostileRun = fc.record({
  failure: fc.option(fc.record({ error: hostileText, advice: hostileText }), { freq: 2 }),
  cluster: hostileText,
  requester: hostileText,
  timeline: fc.array(fc.record({ at: hostileText, text: hostileText }), { minLength: 60, maxLength: 60 }),
  refused: fc.array(fc.record({ at: hostileText, what: hostileText, why: hostileText, by: hostileText }), {
    minLength: 50,
    maxLength: 50,
  }),
  notes: fc.array(hostileText, { minLength: state.steps.length, maxLength: state.steps.length }),
});

test('whatever a run contains, its page stays under 15 kB and its tables stay intact', () =>
  fc.assert(
    fc.property(hostileRun, ({ failure, notes, ...texts }) => {
      const run: RunState = {
        ...(failure ? blockedRun(failure) : waitingRun()),
        ...texts,
        refusedCount: 1_000,
      };
      for (const [index, step] of run.steps.entries()) step.note = notes[index]!;
      const page = renderDetails(run);
      assert.ok(Buffer.byteLength(page) < 15_000);
      for (const text of [page, renderReport(run)]) assert.deepEqual(brokenTables(text), []);
    }),
    { seed, numRuns: 100 },
  ));

/** Returns the rows whose cell count differs from that of their table's header. */
function brokenTables(text: string): string[] {
  const broken: string[] = [];
  let columns = 0;
  for (const line of text.split('\n')) {
    if (!line.startsWith('|')) columns = 0;
    else if (columns === 0) columns = cellsOf(line);
    else if (cellsOf(line) !== columns) broken.push(line);
  }
  return broken;
}

function cellsOf(line: string): number {
  return line.replaceAll(/\\[\\|]/g, '').split('|').length;
}
