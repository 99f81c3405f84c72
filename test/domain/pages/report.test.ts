import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderReport } from '../../../domain/pages/report.ts';
import { renderDetails } from '../../../domain/pages/run-page.ts';
import type { StepState } from '../../../domain/run/run.ts';
import { blockedRun, recoveredRun, runState } from '../../support/run-state.ts';

function sectionsOf(report: string): string[] {
  return [...report.matchAll(/^## (.*)$/gm)].map((match) => match[1] ?? '');
}

/** Undoes the line wrapping of the summary. */
function unwrapped(report: string): string {
  return report.replaceAll(/\n {2}(?=\S)/g, ' ');
}

test('the report of a successful run is a complete incident report', () => {
  const state = recoveredRun();
  const report = renderReport(state);
  assert.deepEqual(sectionsOf(report), [
    'Run',
    'Findings',
    'Plan',
    'Approvals',
    'Actions taken',
    'Verification',
    'Residual risks and leftovers',
    'Timeline',
  ]);
  for (const wanted of [
    "# lab: master-1's kubelet had no valid certificate of its own",
    'Recovered on 22 November 2026, 12:00 to 12:01 UTC (KubeletAuthRecovery).',
    '- **Approved by:** Anna at 12:01:00 UTC.',
    '(after 1 min 8 s)',
    'unverified names',
    '| `plan-1` | approve | Anna | unverified name | go |',
    'before the first step (observing and waiting for approval) 1 min; in steps 6.4 s; in total 1 min 8 s',
    'stays valid for up to one hour',
    state.digest ?? '',
    'back-up-kubelet.sh',
    'GET nodes/master-1',
  ]) {
    assert.ok(report.includes(wanted), wanted);
  }
});

test('a risk that lasts until the node recovers is reported only if the run did not recover it', () => {
  const risk = 'Until master-1 is a healthy voter again, one more failure causes an outage.';
  for (const status of ['healed', 'aborted'] as const) {
    const state = recoveredRun();
    state.outcome = { ...state.outcome!, status };
    state.plan = { ...state.plan!, residualRisk: [...state.plan!.residualRisk, risk] };
    const section = renderReport(state).split('## Residual risks and leftovers')[1] ?? '';
    assert.equal(section.includes('one more failure causes an outage'), status === 'aborted');
    assert.match(section, /stays valid for up to one hour/);
  }
});

test('the report omits an empty section on residual risks', () => {
  const state = recoveredRun();
  state.plan = { ...state.plan!, residualRisk: [] };
  assert.ok(!sectionsOf(renderReport(state)).includes('Residual risks and leftovers'));
});

test('a run that leaves a kubelet with cluster-admin reports the required follow-up and its owner', () => {
  const state = recoveredRun();
  const keptBy = 'workflow follow-up/lab/master-1';
  const followUp = { what: 'finalize the credentials of master-1', keptBy };
  state.outcome = { ...state.outcome!, status: 'owed', owed: followUp };
  const report = renderReport(state);
  assert.match(report, /^Completed with follow-up required on /m);
  const left = `**Left to do:** finalize the credentials of master-1. Owner: ${keptBy}.`;
  assert.ok(unwrapped(report).includes(left), report);
  assert.ok(sectionsOf(report).includes('Verification'));
  assert.doesNotMatch(report, /^Recovered on /m);
  assert.ok(renderDetails(state).includes(left));
});

test('the report of an open run says that it is open', () => {
  const report = renderReport(blockedRun());
  assert.ok(report.includes('Open since') && report.includes('a step failed'));
  assert.ok(!sectionsOf(report).includes('Verification'));
});

test('the report of a run that has just started has only the summary and the timeline', () => {
  assert.deepEqual(sectionsOf(renderReport(runState())), ['Run', 'Timeline']);
});

test('refused messages are listed with their reason, and older ones are counted', () => {
  const refused = [
    { at: '2026-11-22T12:00:01Z', what: 'vote', why: 'WrongNonce: not that of plan-1', by: 'Eve' },
  ];
  const report = renderReport({ ...recoveredRun(), refused, refusedCount: 51 });
  assert.ok(report.includes('| vote | Eve | WrongNonce: not that of plan-1 |'));
  assert.ok(report.includes('Earlier messages not retained: 50.'));
});

test('with signed approvals, the report shows the key for each name', () => {
  const state = recoveredRun();
  const [response] = state.outcome!.votes;
  state.approvals = 'signed';
  Object.assign(state.gate!, { mode: 'signed' });
  Object.assign(response!, { proof: { principal: 'Anna', key: 'SHA256:anna' } });
  const report = renderReport(state);
  assert.ok(report.includes('| `plan-1` | approve | Anna | key `SHA256:anna` | go |'), report);
  assert.ok(report.includes('This cluster uses signed approvals') && !report.includes('unverified'));
});

test('the report shows replaced plans as a diff, and starts with who paused an open run', () => {
  const state = blockedRun();
  state.paused = { by: 'olga', reason: 'the switch', since: state.startedAt };
  const plans = { before: 'a', after: 'b', lines: ['- old', '+ new'] };
  state.drifts = [{ gate: 'plan-1', at: state.startedAt, why: 'another file', ...plans }];
  const report = renderReport(state);
  assert.match(report, /## Replaced plans[^]*another file[^]*```diff\n- old\n\+ new\n```/);
  assert.ok(report.indexOf('Paused by olga (unverified name)') < report.indexOf('## Findings'));
});

test('the report of an aborted run lists the incomplete and the rolled back steps', () => {
  const state = recoveredRun();
  const ended: StepState['state'][] = ['undone', 'undone', 'blocked', 'pending'];
  state.steps.forEach((step, index) => (step.state = ended[index] ?? 'pending'));
  state.outcome = { ...state.outcome!, status: 'aborted', sentence: 'Anna aborted the run: wrong cluster.' };
  const summary = unwrapped(renderReport(state).split('## Run')[0] ?? '');
  for (const wanted of [
    /^Aborted on 22 November 2026/m,
    /\*\*What was done:\*\* Possibly incomplete: Restart the kubelet\. Rolled back: Back up/,
    /\*\*Outcome:\*\* Anna aborted the run: wrong cluster\./,
  ])
    assert.match(summary, wanted);
});

test('the summary names skipped steps, even after a successful run', () => {
  const state = recoveredRun();
  state.steps[1]!.state = 'skipped';
  state.outcome = { ...state.outcome!, sentence: 'Completed except for skipped steps: bootstrap.' };
  const summary = unwrapped(renderReport(state).split('## Run')[0] ?? '');
  assert.match(
    summary,
    /\*\*What was done:\*\* .*Skipped, possibly incomplete: Install a one-hour bootstrap credential/,
  );
  assert.match(summary, /\*\*Outcome:\*\* Completed except for skipped steps/);
});

test('a dry run leaves the entire plan to do and shows how to start it', () => {
  const state = runState({ outcome: { ...recoveredRun().outcome!, status: 'dry-run' } });
  assert.match(
    renderReport(state),
    /\*\*Left to do:\*\* The entire plan\. To start it, run "cpr recover lab"\./,
  );
});

test('text from a person or a node cannot break the summary', () => {
  const state = recoveredRun();
  const sentence = '# not a heading\n- no list | no cell <b> ' + '- # 1. '.repeat(40);
  state.outcome = { ...state.outcome!, status: 'aborted', sentence };
  const summary = renderReport(state).split('\n## Run')[0] ?? '';
  const lines = summary.split('\n').slice(2);
  assert.ok(!lines.some((line) => /^\s*(#|\d+\.|- (?!\*\*))/.test(line)), summary);
});

test('the report records the time during which no worker was running', () => {
  const interruptions = [{ from: '2026-11-22T03:04:05.000Z', to: '2026-11-22T03:09:10.000Z' }];
  const report = unwrapped(renderReport({ ...recoveredRun(), interruptions }));
  assert.match(report, /\*\*Interrupted:\*\* .*03:04.*03:09/);
  assert.doesNotMatch(renderReport(recoveredRun()), /Interrupted/);
});
