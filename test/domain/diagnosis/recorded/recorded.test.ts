import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../../../domain/diagnosis/overview/checks.ts';
import { resultOf } from '../../../../domain/diagnosis/result.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { chooseRunbook } from '../../../../domain/runbooks/choose-runbook.ts';
import { catalog, type RecordedFault } from '../../../lab/faults/catalog.ts';
import { problemsWith, readExpected, readRecordings, summaryOf } from './recordings.ts';

const [recordings, expected] = [readRecordings(), readExpected()];

/** These refusals ask for something that only a person has or knows, and the run then goes ahead. */
const questions = new Set(['MastersSilent', 'DataMayBeSetBack', 'NothingToRestore']);

it('every recording has an expected result', () => {
  assert.notEqual(recordings.size, 0);
  assert.deepEqual(new Set(recordings.keys()), new Set(Object.keys(expected)));
});

const faults = new Map(
  Object.entries(catalog).flatMap(([lab, all]) =>
    all.map((fault): [string, RecordedFault] => [`${lab}/${fault.name}`, fault]),
  ),
);

it('every fault with a required cause has a recording', () => {
  const missing = [...faults].filter(([name, { cause }]) => cause && !recordings.has(name));
  assert.deepEqual(
    missing.map(([name]) => name),
    [],
  );
});

for (const [name, { diagnosis, decisions }] of recordings)
  describe(name, () => {
    const findings = diagnose(diagnosis.observation, diagnosis.open, diagnosis.etcd);
    const { runbook } = chooseRunbook(findings) ?? {};

    it(expected[name] ?? 'has no expected result', () => {
      assert.equal(summaryOf(findings), expected[name]);
      assert.equal(verdictOf(diagnosis.observation, findings).healthy, expected[name] === 'no fault');
      assert.deepEqual(
        problemsWith(faults.get(name)!, resultOf(diagnosis.observation, findings, diagnosis.etcd)),
        [],
      );
    });

    if (runbook)
      it(`${runbook.name} accepts what the diagnosis recommends it for`, () => {
        const input = decisions[runbook.name];
        assert.ok(input, `record it again: npm run record ${name}`);
        const verdict = decideRunbook(runbook, input as never, () => '');
        if (verdict.kind !== 'refuse') return;
        assert.ok(questions.has(verdict.reason), `${verdict.reason}: ${verdict.because}`);
        assert.doesNotMatch(verdict.handOver, /cpr diagnose/, 'the two commands refer to each other');
      });
  });
