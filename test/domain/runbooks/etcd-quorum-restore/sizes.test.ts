import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requiredApprovals } from '../../../../domain/approvals/approval.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import { joining, joiningLater } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import {
  achievedBy,
  summaryOfQuorumPlan,
} from '../../../../domain/runbooks/etcd-quorum-restore/plan/summary.ts';
import { inspected, inspectedOnKubeadm, on, quorumPlan, snapshotFile } from '../../../support/etcd/quorum.ts';

for (const [platform, inspect] of [
  ['OpenShift', inspected],
  ['kubeadm', inspectedOnKubeadm],
] as const)
  test(`a single ${platform} node is restored from its snapshot, and the plan states the downtime`, () => {
    const inspection = inspect('corrupt');
    on(inspection, 0).snapshots = [snapshotFile({ hosts: ['10.78.0.11'] })];
    const plan = quorumPlan(inspection);
    assert.deepEqual(
      plan.steps.map(({ id }) => id),
      ['prepare', 'note-loss', 'fence', 'restore', 'api', 'verify-serving', 'verify-platform'],
    );
    const { impact } = summaryOfQuorumPlan(plan);
    assert.match(impact, /Downtime/);
    assert.equal(impact.includes('stops the API again'), platform === 'OpenShift');
    assert.doesNotMatch(JSON.stringify(plan), /three (healthy )?(voters|members)/);
    assert.equal(achievedBy(plan).owed, undefined);
  });

test('with two of five members left, the one that is further ahead is restored and the other four join', () => {
  const inspection = inspected('runs', 'lost', 'lost', 'runs', 'corrupt');
  on(inspection, 3).directories[0]!.log!.index += 1;
  const { pins: params, proof } = quorumPlan(inspection);
  assert.deepEqual(
    [params.first, joining(params)],
    ['master-3', ['master-0', 'master-1', 'master-2', 'master-4']],
  );
  assert.match(proof.join(), /five healthy voters/);
});

test('three of five members with intact data are started without a restore', () => {
  const plan = quorumPlan(inspected('runs', 'runs', 'stopped', 'lost', 'lost'), { intact: ['master-2'] });
  assert.deepEqual([plan.pins.restore, plan.pins.asTheyAre.length], [undefined, 3]);
  assert.match(achievedBy(plan).owed?.what ?? '', /master-3 and master-4: .* cannot tolerate/);
});

test('two unreachable masters of five cannot form a quorum, so they are left to the guard', () => {
  const plan = quorumPlan(inspected('runs', 'lost', 'lost', 'off', 'off'));
  assert.deepEqual(joiningLater(plan.pins), ['master-3', 'master-4']);
  assert.match(achievedBy(plan).owed?.what ?? '', /tolerates fewer failures/);
});

test('only policy.votes.quorumRestore lowers the two approvals, and only for a restore', () => {
  const plan = quorumPlan(inspected('runs', 'lost', 'lost'));
  const needed = (votes: object, runbook: string = plan.runbook) =>
    requiredApprovals(
      { ...plan, runbook },
      { ...defaultPolicy, votes: { ...defaultPolicy.votes, ...votes } },
    );
  assert.deepEqual(
    [{}, { breakGlass: 1 }, { breakGlass: 3 }, { quorumRestore: 1 }, { quorumRestore: 4 }].map((votes) =>
      needed(votes),
    ),
    [2, 2, 3, 1, 4],
  );
  assert.equal(needed({ quorumRestore: 1 }, 'KubeletAuthRecovery'), 2);
});
