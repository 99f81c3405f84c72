import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthyObservation } from '../../../activities/simulator/observations/control-plane.ts';
import { planNotes, renderPlan } from '../../../domain/pages/plan-text.ts';
import { summaryOf } from '../../../domain/pages/summaries.ts';
import { managerOf } from '../../../domain/platform/cluster-api.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';
import { kubeletAuthRecovery } from '../../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { decisionOn } from '../../support/decisions.ts';

const params = { runId: 'r1', scripts: { 'restore-etcd.sh': 'abc'.padEnd(64, '0') } };
const plan: Plan = {
  runbook: 'Any',
  cluster: 'prod',
  target: 'prod',
  because: '',
  steps: [],
  proof: [],
  residualRisk: [],
  pins: params,
};
const proposal: Proceed = { kind: 'proceed', plan, digest: digestOf(plan), because: '', evidence: [] };

function decideWith(...keys: string[]) {
  const policy = managerOf([{ metadata: { annotations: Object.fromEntries(keys.map((key) => [key, ''])) } }]);
  const input = decisionOn(healthyObservation());
  return decideRunbook(
    {
      ...kubeletAuthRecovery,
      decide: () => proposal,
    },
    { ...input, policy } as never,
    digestOf,
  ) as Proceed;
}

describe('a plan', () => {
  it('lists the pinned scripts that no step names', () => {
    assert.match(planNotes(plan), /restore-etcd.sh.*abc/);
    assert.match(renderPlan(plan, ''), /restore-etcd.sh/);
  });

  it('has approvers confirm that Cluster API is paused', () => {
    const managed = decideWith('cluster.x-k8s.io/machine');
    assert.match(summaryOf(managed.plan).impact, /you confirm that the Cluster is paused/);
    assert.equal(managed.digest, digestOf(managed.plan));
  });

  it('is unchanged on other clusters', () => {
    assert.deepEqual(decideWith('node.alpha.kubernetes.io/ttl'), proposal);
    assert.deepEqual(
      decideWith('cluster.x-k8s.io/machine', 'machineconfiguration.openshift.io/state'),
      proposal,
    );
  });
});
