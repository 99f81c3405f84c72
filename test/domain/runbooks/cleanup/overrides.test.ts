import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { renderPlan } from '../../../../domain/pages/plan-text.ts';
import { doneOf } from '../../../../domain/pages/run-summary.ts';
import { riskOf } from '../../../../domain/run/plan.ts';
import type { StepState } from '../../../../domain/run/run.ts';
import type { Verdict } from '../../../../domain/run/verdict.ts';
import type { CleanupDecision } from '../../../../domain/runbooks/cleanup/decide.ts';
import type { CleanupPlan } from '../../../../domain/runbooks/cleanup/parameters.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { cleanupPlanIn, cleanupVerdict } from '../../../support/cleanups.ts';
import { addOverride, leftoverOverride, setOverrideReading } from '../../../support/leftovers.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  leftoverRun,
  observedAt,
  scripts,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';
import { runState } from '../../../support/run-state.ts';

type Change = (observation: Observation, decision: CleanupDecision) => unknown;

/** A healthy cluster with a temporary override that has no watchdog, plus one more change. */
function verdictFor(change?: Change): Verdict {
  const observation = healthyObservation();
  addOverride(observation);
  return cleanupVerdict(observation, change);
}

function planned(change?: Change): CleanupPlan {
  return cleanupPlanIn(verdictFor(change));
}

function idsOf({ steps }: CleanupPlan): string[] {
  return steps.map(({ id }) => id);
}

const withLeftovers: Change = (observation) =>
  kubeletOf(observation, 'master-1').traces.runs.push(leftoverRun());
const named =
  (node: string): Change =>
  (_, { request }) =>
    (request.node = node);

const overrideOnly = ['lease-etcd-unsafe-override', 'verify'];

describe('the cleanup plan for a leftover override', () => {
  it('reverts it, and shows the changes, the owning run and what skipping means', () => {
    const { steps, target, pins: params, ...plan } = planned();
    assert.equal(target, 'lab');
    assert.deepEqual(
      steps.map(({ id }) => id),
      overrideOnly,
    );
    const [step] = steps;
    const [key, annotation] = step?.changes ?? [];
    assert.match(
      key?.what ?? '',
      /^\/spec\/unsupportedConfigOverrides\/useUnsupported.* of \/apis\/operator/,
    );
    assert.match(key?.from ?? '', /^true, overridden by "recovery\/lab" \(run "run-1"\) until /);
    assert.equal(key?.to, 'the state before the override: the key is removed, along with its field');
    assert.deepEqual([annotation?.from, annotation?.to], ['record of override "lease-1"', 'removed']);
    assert.match(step?.skipMeans ?? '', /quorum guard/);
    assert.equal(riskOf({ ...plan, steps, target, pins: params }), 'reversible');
    assert.deepEqual(plan.residualRisk, []);
  });

  it('targets the whole cluster and has no residual risks', () => {
    const text = renderPlan(planned(), 'd0'.repeat(32));
    assert.match(text, /^Cleanup of lab\n/);
    assert.match(text, /Residual risks:\n {2}- none known/);
  });

  it('is bound to the override as it was read, and to no script because nothing runs on a node', () => {
    const { pins: params, steps } = planned((_, decision) => (decision.scripts = {}));
    const back = 'the key is removed, along with its field';
    assert.deepEqual(params, {
      runId: 'c1ea9000000a',
      scripts: {},
      leases: [{ lease: leftoverOverride, back }],
    });
    assert.ok(steps.every(({ script }) => script === undefined));
  });

  it('differs for another override or another previous value', () => {
    const digest = digestOf(planned());
    assert.equal(digest, digestOf(planned()));
    const otherwise = planned((observation) =>
      addOverride(observation, 'the key is removed; theirs left unchanged'),
    );
    const another = { state: 'held', lease: { ...leftoverOverride, id: 'lease-2' }, back: '' } as const;
    assert.notEqual(digest, digestOf(otherwise));
    assert.notEqual(digest, digestOf(planned((observation) => setOverrideReading(observation, another))));
  });

  it('reverts the override before it cleans up a node', () => {
    for (const change of [withLeftovers, both(withLeftovers, named('master-1'))]) {
      const plan = planned(change);
      assert.equal(plan.target, 'master-1');
      assert.deepEqual(idsOf(plan), ['lease-etcd-unsafe-override', 'conclude-0b1c2d3e4f50', 'verify']);
      assert.equal(plan.pins.scripts['restore-kubelet.sh'], scripts['restore-kubelet.sh']);
      assert.equal(plan.pins.scripts['install-admin.sh'], undefined);
    }
  });

  const elsewhere: [string, Change][] = [
    ['is unhealthy', both(withLeftovers, (seen) => incidentOn('master-1', seen))],
    ['cannot be inspected', (observation) => unreachableBySsh(observation, 'master-2')],
    [
      'is one of two with leftovers',
      both(withLeftovers, (observation) =>
        kubeletOf(observation, 'master-2').traces.runs.push(leftoverRun()),
      ),
    ],
    [
      'is running a node script',
      (observation, decision) => {
        kubeletOf(observation, 'master-1').traces.lockHeld = true;
        decision.open = [];
      },
    ],
  ];
  for (const [what, change] of elsewhere) {
    it(`only reverts the override, and says so, when a node ${what}`, () => {
      const plan = planned(change);
      assert.deepEqual(idsOf(plan), overrideOnly);
      assert.equal(plan.target, 'lab');
      assert.deepEqual(plan.residualRisk, ['Any leftovers on nodes stay for now: see the evidence.']);
    });
  }

  it('leaves a setting that was modified afterwards unchanged, and says so', () => {
    const plan = planned(both(withLeftovers, changedManually));
    assert.deepEqual(idsOf(plan), ['conclude-0b1c2d3e4f50', 'verify']);
    assert.match(plan.residualRisk.join(), /etcd-unsafe-override.*modified/);
  });

  it('does not depend on whether the setting is readable when there is no override', () => {
    assert.equal(
      digestOf(planned(both(withLeftovers, free))),
      digestOf(planned(both(withLeftovers, unreadable))),
    );
  });
});

const refused: [string, string, Change][] = [
  ['the watchdog is running', 'NothingLeft', (_, decision) => (decision.leaseWatched = true)],
  ['there is no override', 'NothingLeft', free],
  [
    'it was set manually',
    'NothingLeft',
    (observation) => setOverrideReading(observation, { state: 'foreign', evidence: ['it is true'] }),
  ],
  ['the override was modified afterwards', 'LeaseForeign', changedManually],
  ['the setting could not be read', 'EvidenceIncomplete', unreadable],
  ['the named node does not exist', 'UnknownNode', named('worker-0')],
  ['the API is unreachable', 'ApiUnreachable', (observation) => apiUnreachable(observation)],
  [
    'the observation is stale',
    'EvidenceIncomplete',
    (_, decision) => (decision.now = secondsAfter(observedAt, 660)),
  ],
];

describe('reverting an override', () => {
  for (const [when, reason, change] of refused) {
    it(`is refused as ${reason} when ${when}`, () => {
      const verdict = verdictFor(change);
      assert.ok(verdict.kind === 'refuse', verdict.kind);
      assert.equal(verdict.reason, reason, verdict.because);
    });
  }
});

function changedManually(observation: Observation): void {
  setOverrideReading(observation, { state: 'foreign', evidence: ['it is false'], noted: true });
}

function free(observation: Observation): void {
  setOverrideReading(observation, { state: 'free' });
}

function unreadable(observation: Observation): void {
  const { target } = leftoverOverride;
  observation.lentSettings = [{ target, lease: unknown('timed out', 'GET etcds/cluster', 'ApiUnreachable') }];
}

function both(...changes: Change[]): Change {
  return (observation, decision) => changes.forEach((change) => change(observation, decision));
}

describe('the summary of a cleanup', () => {
  const plan = planned(withLeftovers);
  const summaryWith = (override: StepState['state']) => {
    const steps = plan.steps.map(({ id, sentence }): StepState => ({
      id,
      sentence,
      startedAt: observedAt,
      state: id === 'lease-etcd-unsafe-override' ? override : 'done',
    }));
    return doneOf(runState({ plan, steps })) ?? '';
  };

  it('counts the leftovers if every step was done', () => {
    assert.match(summaryWith('done'), /^2 leftovers were reverted or removed/);
  });

  it('names a skipped step instead of counting it', () => {
    assert.match(
      summaryWith('skipped'),
      /^Clean up run \S+ Skipped, possibly incomplete: Revert the override \S+$/,
    );
  });
});
