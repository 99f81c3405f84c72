import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { riskOf } from '../../../../domain/run/plan.ts';
import type { Verdict } from '../../../../domain/run/verdict.ts';
import type { CleanupDecision } from '../../../../domain/runbooks/cleanup/decide.ts';
import type { CleanupPlan } from '../../../../domain/runbooks/cleanup/parameters.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { cleanupPlanIn, cleanupVerdict } from '../../../support/cleanups.ts';
import { addOverride, leavePaused, retainedEtcdData } from '../../../support/leftovers.ts';
import {
  healthyObservation,
  incidentOn,
  kubeletOf,
  leftoverRun,
  unreachableBySsh,
} from '../../../support/observations.ts';

const left = '0123456789ab';

type Change = (observation: Observation, decision: CleanupDecision) => unknown;

/** A healthy cluster with a health check that a run left paused, plus one more change. */
function verdictFor(change?: Change): Verdict {
  const observation = healthyObservation();
  leavePaused(observation, left);
  return cleanupVerdict(observation, change);
}

function planned(change?: Change): CleanupPlan {
  return cleanupPlanIn(verdictFor(change));
}

function idsOf({ steps }: CleanupPlan): string[] {
  return steps.map(({ id }) => id);
}

const unreadable: Change = ({ platform }) =>
  (platform.remediators = unknown('timed out', 'GET machinehealthchecks', 'ApiUnreachable'));
const withLeftovers: Change = (observation) =>
  kubeletOf(observation, 'master-1').traces.runs.push(leftoverRun());

const unhealthy: Change = (observation) => incidentOn('master-1', observation);
const nothingPaused: Change = (observation) => leavePaused(observation);

/** Adds a leftover override and an unhealthy master. */
const about = (kind: 'node' | 'pauses') =>
  verdictFor((observation, decision) => {
    addOverride(observation);
    incidentOn('master-2', observation);
    decision.about = kind;
    if (kind === 'node') decision.request.node = 'master-1';
  });

describe('a health check left paused by a finished run', () => {
  it('is resumed by a skippable step that names the check and the run, and runs nothing on a node', () => {
    const plan = planned();
    assert.deepEqual(idsOf(plan), ['resume-remediators', 'verify']);
    assert.equal(plan.target, 'lab');
    assert.equal(riskOf(plan), 'reversible');
    const [step] = plan.steps;
    assert.deepEqual(
      step?.changes.map(({ what, from }) => [what, from]),
      [['MachineHealthCheck openshift-machine-api/masters', `paused by run ${left}`]],
    );
    assert.match(step?.skipMeans ?? '', /no health monitoring/);
    const { pauses } = plan.pins;
    const masters = { kind: 'MachineHealthCheck', namespace: 'openshift-machine-api', name: 'masters' };
    assert.deepEqual(pauses, [{ ...masters, runs: [left] }]);
    assert.deepEqual(plan.residualRisk, []);
  });

  it('is resumed after overrides are reverted and before a node is cleaned up, and the plan lists what is kept', () => {
    const plan = planned((observation, decision) => {
      addOverride(observation);
      withLeftovers(observation, decision);
      kubeletOf(observation, 'master-1').traces.etcd = [retainedEtcdData()];
    });
    assert.deepEqual(idsOf(plan), [
      'lease-etcd-unsafe-override',
      'resume-remediators',
      'conclude-0b1c2d3e4f50',
      'verify',
    ]);
    assert.match(plan.residualRisk.join(), /\/var\/lib\/etcd-recovery\/0b1c2d3e4f50 stays on master-1/);
  });

  it('is not a leftover while that run is open', () => {
    const verdict = verdictFor((_, decision) => decision.open.push(left));
    assert.deepEqual([verdict.kind, 'reason' in verdict && verdict.reason], ['refuse', 'NothingLeft']);
  });

  it('stays paused while a master is unhealthy, because it would remediate it; overrides are still reverted', () => {
    const verdict = verdictFor(unhealthy);
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, 'RecoveryNeededFirst', verdict.because);
    const plan = planned((observation, decision) => {
      addOverride(observation);
      unhealthy(observation, decision);
    });
    assert.deepEqual(idsOf(plan), ['lease-etcd-unsafe-override', 'verify']);
    assert.match(plan.residualRisk.join(), /stay paused/);
  });

  it('is rechecked just before it is resumed, without affecting the check of a node', () => {
    const [pauses, node] = [about('pauses'), about('node')];
    assert.equal('reason' in pauses && pauses.reason, 'RecoveryNeededFirst', pauses.because);
    assert.equal('reason' in node && node.reason, 'NothingLeft', node.because);
  });

  it('stays paused while a master cannot be inspected', () => {
    const verdict = verdictFor((observation) => unreachableBySsh(observation, 'master-2'));
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, 'EvidenceIncomplete', verdict.because);
  });

  it('is not assumed to be absent when it cannot be read, and then does not affect other plans', () => {
    const verdict = verdictFor(unreadable);
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, 'EvidenceIncomplete', verdict.because);
    const digests = [unreadable, nothingPaused].map((change) =>
      digestOf(
        planned((observation, decision) => {
          withLeftovers(observation, decision);
          change(observation, decision);
        }),
      ),
    );
    assert.equal(digests[0], digests[1]);
  });
});
