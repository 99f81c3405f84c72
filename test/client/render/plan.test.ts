import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { renderDangerousSteps, renderPlanOf } from '../../../client/render/run/plan.ts';
import { renderEnd } from '../../../client/render/run/run.ts';
import { PAGE_WIDTH, plain } from '../../../client/render/text.ts';
import type { View } from '../../../client/render/view.ts';
import { isDangerous, summaryOf } from '../../../domain/pages/summaries.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { cleanupPlanIn, cleanupVerdict } from '../../support/cleanups.ts';
import { planFor as etcdPlanFor } from '../../support/etcd/decisions.ts';
import { addressChanged, certificateBroken, dataCorrupt } from '../../support/etcd/faults.ts';
import { inspected, quorumPlan } from '../../support/etcd/quorum.ts';
import { fullCluster, spacePlanOf } from '../../support/etcd/space.ts';
import { adminFile, noSecret, noSigner, planFor } from '../../support/kubelet/strategies.ts';
import { addOverride } from '../../support/leftovers.ts';
import { healthyObservation, kubeletOf, leftoverRun, observedAt } from '../../support/observations.ts';
import { waitingRun } from '../../support/run-state.ts';

const view: View = { now: Date.parse(observedAt), wide: false, style: plain, page: 'http://ui.test/run' };

const plans: Record<string, () => Plan> = {
  'the incident': () => planFor(() => {}),
  'a manual CSR': () => planFor((observation) => noSecret(observation)),
  'break-glass': () =>
    planFor((observation, kubelet, decision) => {
      noSigner(observation);
      kubelet.adminKubeconfigs = [adminFile];
      decision.request.breakGlass = true;
    }),
  'a member replacement': () => etcdPlanFor(addressChanged()),
  'a member with corrupt data': () => etcdPlanFor(dataCorrupt()),
  'a member with invalid certificates': () => etcdPlanFor(certificateBroken()),
  'a full etcd': () => spacePlanOf(fullCluster()),
  'a quorum restore': () => quorumPlan(inspected('stopped', 'lost', 'off')),
  'members that start with their existing data': () =>
    quorumPlan(inspected('runs', 'stopped', 'lost'), { intact: ['master-1'] }),
  'a cleanup': () => cleanupPlanIn(cleanupVerdict(withLeftovers())),
};

function withLeftovers() {
  const observation = healthyObservation();
  kubeletOf(observation, 'master-1').traces.runs = [leftoverRun({ holdsBootstrap: true, restarts: 1 })];
  addOverride(observation);
  return observation;
}

function waitingForApproval(plan: Plan): RunState {
  const steps = plan.steps.map(({ id, sentence }) => ({ id, sentence, state: 'pending' as const }));
  const { runbook, target: node } = plan;
  return waitingRun({ runbook, node, plan, steps });
}

for (const [name, planned] of Object.entries(plans)) {
  describe(`the plan for ${name}`, () => {
    const plan = planned();
    const state = waitingForApproval(plan);

    it('fits on one screen of 40 lines, including how to respond', () => {
      const lines = renderEnd(state, view).split('\n');
      assert.ok(lines.length <= 40, `${lines.length} lines`);
      for (const line of lines) assert.ok(line.length <= PAGE_WIDTH || !line.trim().includes(' '), line);
      assert.ok(lines.includes('  cpr approve lab'));
    });

    it('shows each step on its own line, and marks irreversible steps', () => {
      const lines = renderPlanOf(state, view).split('\n');
      for (const [index, step] of plan.steps.entries()) {
        const title = summaryOf(plan).steps[step.id];
        assert.ok(title, `${step.id} has no short title`);
        const mark = isDangerous(step) ? '!' : ' ';
        assert.ok(lines.includes(` ${mark} ${String(index + 1).padStart(2)}  ${title}`), title);
      }
    });

    it('shows irreversible steps in full before approval', () => {
      const shown = renderDangerousSteps(state, view).replaceAll(/\s+/g, ' ');
      for (const step of plan.steps.filter(isDangerous)) {
        const hashed = step.changes.flatMap(({ what, from, to }) => [what, `${from} → ${to}`]);
        for (const text of [step.sentence, ...hashed, step.proof])
          assert.ok(shown.includes(text.replaceAll(/\b([0-9a-f]{12})[0-9a-f]{52}\b/g, '$1…')), text);
      }
    });

    it('does not mention fault classes or strategies, which belong in the detailed view', () => {
      assert.doesNotMatch(renderPlanOf(state, view), /class C\d|fault class|Strategy/);
    });
  });
}

it('a cleanup after many runs collapses steps that differ only in their run ID', () => {
  const observation = withLeftovers();
  kubeletOf(observation, 'master-1').traces.runs = Array.from({ length: 30 }, (_, index) =>
    leftoverRun({ runId: `0b1c2d3e4f${index + 10}` }),
  );
  const lines = renderEnd(waitingForApproval(cleanupPlanIn(cleanupVerdict(observation))), view).split('\n');
  assert.ok(lines.length <= 40, `${lines.length} lines`);
  assert.ok(lines.includes('       and 29 similar steps for other runs'), lines.join('\n'));
});

it('`-o wide` shows every change, script and verification in the plan', () => {
  const shown = renderPlanOf(waitingForApproval(planFor(() => {})), { ...view, wide: true });
  for (const text of ['Evidence:', 'back-up-kubelet.sh', 'Success criteria:', 'Digest '])
    assert.ok(shown.includes(text), text);
});
