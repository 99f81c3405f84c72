import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { digestOf } from '../../../activities/decide/index.ts';
import { planNotes, renderPlan } from '../../../domain/pages/plan-text.ts';
import { summaryOf } from '../../../domain/pages/summaries.ts';
import { managerOf } from '../../../domain/platform/cluster-api.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { decideOnPlatform } from '../../../domain/run/platform-refusals.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';

const pins = { runId: 'r1', scripts: { 'restore-etcd.sh': 'abc' } };
const plan: Plan = {
  runbook: 'Any',
  cluster: 'prod',
  target: 'prod',
  because: '',
  steps: [],
  proof: [],
  residualRisk: [],
  pins,
};
const proposal: Proceed = { kind: 'proceed', plan, digest: digestOf(plan), because: '', evidence: [] };

function decideWith(...keys: string[]) {
  const policy = managerOf([{ metadata: { annotations: Object.fromEntries(keys.map((key) => [key, ''])) } }]);
  return decideOnPlatform(
    { name: 'Any', decide: () => proposal },
    { observation: {}, policy } as never,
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
