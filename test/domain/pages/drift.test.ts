import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { driftLines, whatChanged } from '../../../domain/pages/drift.ts';
import { renderPlan } from '../../../domain/pages/plan-text.ts';
import { planOf } from '../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { decide } from '../../support/decisions.ts';
import { incidentOn } from '../../support/observations.ts';

function approvedPlan(): KubeletPlan {
  const verdict = decide(incidentOn('master-1'));
  assert.ok(verdict.kind === 'proceed');
  return structuredClone(planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan));
}

/** Each change to the plan, and the text that must describe it. */
const drifts: [string, (plan: KubeletPlan) => void, RegExp][] = [
  [
    'the bootstrap kubeconfig',
    (plan) => {
      plan.pins.bootstrapSha256 = 'ef'.repeat(32);
      change(plan, 'bootstrap').from = 'SHA-256 efef';
    },
    /step bootstrap changed for \/etc\/kubernetes\/kubeconfig \(currently SHA-256 efef\); the bootstrap kubeconfig changed/,
  ],
  [
    'the result of a step',
    (plan) => (change(plan, 'bootstrap').to = 'another file'),
    /^step bootstrap has a different result for \/etc\/kubernetes\/kubeconfig$/,
  ],
  [
    'the subject of a step',
    (plan) => (change(plan, 'bootstrap').what = '/etc/other'),
    /^step bootstrap now changes \/etc\/other$/,
  ],
  [
    'a script',
    (plan) => {
      step(plan, 'restart').script = { name: 'restart-kubelet.sh', sha256: '9'.repeat(64) };
    },
    /step restart runs a different version of its script/,
  ],
  ['the node', (plan) => (plan.target = 'master-2'), /the node changed from master-1 to master-2/],
  [
    'the API server address',
    (plan) => (plan.pins.server = 'https://other:6443'),
    /address changed to https:\/\/other:6443/,
  ],
  ['the CA', (plan) => (plan.pins.caSha256 = '0'.repeat(64)), /the CA changed/],
  ['an added step', (plan) => plan.steps.push({ ...step(plan, 'verify'), id: 'wait' }), /step wait is new/],
  ['a removed step', (plan) => plan.steps.pop(), /step follow-up was removed/],
  ['a sentence', (plan) => (plan.because = 'For another reason.'), /wording of the plan changed/],
];

describe('the difference between two plans', () => {
  for (const [what, drift, expected] of drifts) {
    it(`is described: ${what}`, () => {
      const after = approvedPlan();
      drift(after);
      assert.match(whatChanged(approvedPlan(), after).join('; '), expected);
    });
  }
});

function step(plan: KubeletPlan, id: string): KubeletPlan['steps'][number] {
  const found = plan.steps.find((each) => each.id === id);
  assert.ok(found, `the plan has a step ${id}`);
  return found;
}

function change(plan: KubeletPlan, id: string): KubeletPlan['steps'][number]['changes'][number] {
  const [first] = step(plan, id).changes;
  assert.ok(first);
  return first;
}

describe('the line diff of two plans', () => {
  const before = { plan: approvedPlan(), digest: 'a'.repeat(64) };
  const drifted = () => {
    const after = { plan: approvedPlan(), digest: 'b'.repeat(64) };
    after.plan.because = 'For another reason.';
    return after;
  };

  it('marks old lines with a minus and new lines with a plus', () => {
    const lines = driftLines(before, drifted());
    assert.ok(lines.includes('+ Reason: For another reason.'), lines.join('\n'));
    assert.ok(lines.some((line) => line.startsWith('- Reason: ')));
    assert.deepEqual(lines.slice(-2), [`- Digest ${before.digest}`, `+ Digest ${'b'.repeat(64)}`]);
  });

  it('omits unchanged lines and counts them', () => {
    const lines = driftLines(before, drifted());
    assert.ok(lines.length < 15, lines.join('\n'));
    assert.ok(lines.some((line) => /^ {2}… \d+ unchanged lines$/.test(line)));
    assert.ok(!lines.some((line) => line.includes('Back up')));
  });

  it('contains only lines from the two plans', () => {
    const after = drifted();
    after.plan.steps.splice(1, 1);
    const lines = driftLines(before, after);
    const newLines = new Set(renderPlan(after.plan, after.digest).split('\n'));
    const oldLines = new Set(renderPlan(before.plan, before.digest).split('\n'));
    for (const line of lines.filter((each) => !each.startsWith('  …'))) {
      const text = line.slice(2);
      if (!line.startsWith('+')) assert.ok(oldLines.has(text), line);
      if (!line.startsWith('-')) assert.ok(newLines.has(text), line);
    }
    assert.ok(lines.some((line) => line.startsWith('- ') && line.includes('bootstrap [')));
  });

  it('is one line when the plans are identical', () => {
    assert.match(driftLines(before, before).join('\n'), /^ {2}… \d+ unchanged lines$/);
  });

  it('has a limited length', () => {
    const after = drifted();
    after.plan.steps.forEach((each) => (each.sentence = `Otherwise ${each.id} `.repeat(90)));
    assert.ok(driftLines(before, after).length <= 81);
  });
});
