import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { titleOf } from '../../../../domain/pages/summaries.ts';
import { riskOf } from '../../../../domain/run/plan.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { idsOf, planFor } from '../../../support/etcd/decisions.ts';
import {
  addressChanged,
  certificateBroken,
  crashLooping,
  dataCorrupt,
  dataLost,
  memberDown,
  memberRemoved,
} from '../../../support/etcd/faults.ts';
import {
  certificatesFor,
  condition,
  etcdMaster,
  healthyCluster,
  knownValue,
  podOf,
  replaceCondition,
} from '../../../support/etcd/observations.ts';
import { assertRollbackMatchesPlan } from '../../../support/procedures.ts';

const around = (...steps: string[]) => [
  'snapshot',
  'copy-off-node',
  'pause-remediators',
  ...steps,
  'verify',
  'resume-remediators',
];

test('a member with a changed address is replaced: removal, override, rollout, voter', () => {
  const plan = planFor(addressChanged());
  assert.deepEqual(idsOf(plan), around('remove-member', 'override-lease', 'await-rollout', 'await-voter'));
  assert.equal(riskOf(plan), 'irreversible');
});

test('a plan states for each step whether an abort rolls it back', () => {
  const faults = [addressChanged(), dataLost(), dataCorrupt(), certificateBroken()];
  for (const observation of faults) assertRollbackMatchesPlan(planFor(observation));
});

test('a member that was already removed is not removed again, and there is no point of no return', () => {
  const plan = planFor(memberRemoved(addressChanged()));
  assert.deepEqual(idsOf(plan), around('override-lease', 'await-rollout', 'await-voter'));
  assert.equal(plan.pins.target.member, undefined);
  assert.ok(plan.steps.every(({ pointOfNoReturn }) => !pointOfNoReturn));
});

test('lost data needs no override, because the pod waits until its member is added', () => {
  assert.deepEqual(idsOf(planFor(dataLost())), around('remove-member', 'await-voter'));
});

test('corrupt data is quarantined before the member is removed, by a script that the approval covers', () => {
  const plan = planFor(dataCorrupt());
  assert.deepEqual(idsOf(plan), around('quarantine', 'remove-member', 'await-voter'));
  const step = plan.steps.find(({ id }) => id === 'quarantine');
  assert.equal(step?.script?.sha256, plan.pins.scripts['quarantine-etcd.sh']);
  assert.match(step?.undo ?? '', /never after.*always restored/);
});

test('a broken certificate file does not require replacing the member, because its data is intact', () => {
  const plan = planFor(certificateBroken());
  assert.deepEqual(idsOf(plan), around('override-lease', 'await-rollout', 'await-voter'));
  assert.equal(plan.pins.strategy, 'rewrite');
});

test('a manifest that does not match its revision does not require replacing the member', () => {
  const observation = memberDown(healthyCluster(), 'master-2');
  knownValue(etcdMaster(observation, 'master-2').host).manifest = { state: 'unparsable' };
  etcdMaster(observation, 'master-2').pod = known({ state: 'absent' }, '');
  const plan = planFor(observation);
  assert.equal(plan.pins.cause, 'manifest');
  assert.deepEqual(idsOf(plan), around('override-lease', 'await-rollout', 'await-voter'));
});

test('a member that was removed at an unchanged address and not added again gets a new revision', () => {
  const plan = planFor(memberRemoved(dataLost()));
  assert.equal(plan.pins.cause, 'not-rejoined');
  assert.deepEqual(idsOf(plan), around('override-lease', 'await-rollout', 'await-voter'));
});

test('an in-place update, which only the policy can enable, keeps the member ID and is reversible', () => {
  const plan = planFor(addressChanged(), { policy: { ...defaultEtcdPolicy, inPlace: true } });
  assert.deepEqual(idsOf(plan), around('update-member', 'override-lease', 'await-rollout', 'await-voter'));
  assert.equal(plan.pins.target.newPeerUrl, 'https://10.78.0.23:2380');
  assert.ok(plan.steps.every(({ pointOfNoReturn }) => !pointOfNoReturn));
  assert.match(plan.because, /does not document/);
});

test('a member that was removed or has lost its data is never updated in place', () => {
  const policy = { ...defaultEtcdPolicy, inPlace: true };
  assert.equal(planFor(memberRemoved(addressChanged()), { policy }).pins.strategy, 'replace');
  assert.equal(planFor(dataLost(), { policy }).pins.strategy, 'replace');
});

test('on 4.17 the signer renews certificates, but updates their copies only if one is missing', () => {
  const observation = addressChanged();
  knownValue(observation.version).version = '4.17.9';
  const operator = knownValue(observation.operator);
  replaceCondition(operator, condition('RevisionControllerDegraded', 'False', 'AsExpected', ''));
  const guardMessage =
    "EtcdEndpointsController can't evaluate whether quorum is safe: etcd cluster has quorum of 2";
  replaceCondition(
    operator,
    condition('EtcdEndpointsDegraded', 'True', 'ErrorUpdatingEtcdEndpoints', guardMessage),
  );
  certificatesOf(observation, ['10.78.0.23'], ['10.78.0.13']);
  const plan = planFor(observation);
  assert.equal(plan.pins.certificates.cure, 'drop-from-all-certs');
  assert.deepEqual(
    idsOf(plan),
    around('renew-certificates', 'remove-member', 'override-lease', 'await-rollout', 'await-voter'),
  );
});

test('the plan warns about an unknown release', () => {
  const observation = addressChanged();
  const before = planFor(observation).residualRisk;
  knownValue(observation.version).version = '5.2.0';
  const added = planFor(observation).residualRisk.filter((risk) => !before.includes(risk));
  assert.match(added.join(), /^Release 5\.2\.0/);
});

test('for an address change during a rollout, removing one key triggers the signer and no override is needed', () => {
  const observation = addressChanged();
  const operator = knownValue(observation.operator);
  operator.latestAvailableRevision = 3;
  operator.nodeStatuses.forEach((one) => (one.currentRevision = 3));
  Object.assign(operator.nodeStatuses[2]!, { currentRevision: 2, targetRevision: 3 });
  replaceCondition(operator, condition('RevisionControllerDegraded', 'False', 'AsExpected', ''));
  certificatesOf(observation, ['10.78.0.13'], ['10.78.0.13']);
  const plan = planFor(observation);
  assert.deepEqual(
    idsOf(plan),
    around('renew-certificates', 'remove-member', 'await-rollout', 'await-voter'),
  );
  assert.equal(plan.pins.certificates.cure, 'drop-from-all-certs');
  const changes = plan.steps.find(({ id }) => id === 'renew-certificates')?.changes ?? [];
  assert.match(changes[0]?.what ?? '', /etcd-all-certs, key etcd-serving-master-2\.key/);
});

test('damaged files are rewritten even during a rollout, because waiting would not fix them', () => {
  const observation = certificateBroken();
  const operator = knownValue(observation.operator);
  operator.latestAvailableRevision = 3;
  operator.nodeStatuses.forEach((one) => (one.currentRevision = 3));
  Object.assign(operator.nodeStatuses[2]!, { currentRevision: 2, targetRevision: 3 });
  assert.deepEqual(idsOf(planFor(observation)), around('override-lease', 'await-rollout', 'await-voter'));
});

test('a running member that no other member can reach counts as dead', () => {
  const observation = addressChanged();
  const own = healthyCluster().masters[2]!.view;
  Object.assign(etcdMaster(observation, 'master-2').view, { self: own.self, status: own.status });
  assert.equal(planFor(observation).pins.target.member?.id, '8e9e05c52164694f');
});

test('with settled revisions, only the stale secrets are deleted', () => {
  const observation = addressChanged();
  certificatesOf(observation, ['10.78.0.13'], ['10.78.0.13']);
  const { secrets } = knownValue(etcdMaster(observation, 'master-2').certificates);
  secrets[2] = certificatesFor('master-2', ['10.78.0.23'])[2]!;
  const { inAllCerts } = knownValue(etcdMaster(observation, 'master-2').certificates);
  inAllCerts[2] = certificatesFor('master-2', ['10.78.0.23'])[2]!;
  assert.deepEqual(planFor(observation).pins.certificates, {
    cure: 'delete-secrets',
    secrets: ['etcd-peer-master-2', 'etcd-serving-master-2'],
  });
});

test('certificates that are stale only in etcd-all-certs are detected, and no secret is deleted', () => {
  const observation = addressChanged();
  certificatesOf(observation, ['10.78.0.23'], ['10.78.0.13']);
  assert.equal(planFor(observation).pins.certificates.cure, 'drop-from-all-certs');
});

test('where the quorum guard blocks everything, the override itself renews the certificates', () => {
  const plan = planFor(on416());
  assert.equal(plan.pins.operator, 'all-gated');
  assert.equal(plan.pins.certificates.cure, 'operator');
  assert.deepEqual(idsOf(plan), around('remove-member', 'override-lease', 'await-rollout', 'await-voter'));
});

test('the removal runs through a survivor with disk space, never through the member itself', () => {
  for (const [observation, executor] of [
    [addressChanged('master-0'), 'master-1'],
    [addressChanged('master-1'), 'master-0'],
    [withoutDiskSpace('master-0'), 'master-1'],
  ] as const) {
    if (observation.masters[0]?.view.self.known === false) leaderIs(observation, 'master-1');
    assert.equal(planFor(observation).pins.executor.node, executor);
  }
});

test('remediators that were already paused are neither paused nor resumed', () => {
  const observation = addressChanged();
  knownValue(observation.remediators)[0]!.paused = true;
  const plan = planFor(observation);
  assert.ok(!idsOf(plan).some((id) => id.endsWith('remediators')));
});

test('remediators left paused by an earlier run are taken over and resumed, and the plan names that run', () => {
  const observation = addressChanged();
  const [check] = knownValue(observation.remediators);
  check!.pausedBy = ['0123456789ab'];
  const plan = planFor(observation);
  assert.deepEqual(
    plan.steps.filter(({ id }) => id.endsWith('remediators')).map(({ changes: [change] }) => change?.from),
    ['paused by run 0123456789ab; taken over if that run has finished', 'paused by this run'],
  );
  // After a reset, the run finds its own pause.
  check!.pausedBy = [plan.pins.runId];
  const pause = planFor(observation).steps.find(({ id }) => id === 'pause-remediators');
  assert.equal(pause?.changes[0]?.from, 'already paused by this run');
});

test('the title names the paused objects, and the description that released digests cover is unchanged', () => {
  const observation = addressChanged();
  const [check] = knownValue(observation.remediators);
  for (const kind of ['MachineHealthCheck', 'NodeHealthCheck'] as const) {
    check!.kind = kind;
    const plan = planFor(observation);
    assert.equal(titleOf(plan, 'pause-remediators'), `Pause ${kind}s`);
    assert.equal(titleOf(plan, 'resume-remediators'), `Resume ${kind}s`);
    assert.match(plan.steps.find(({ id }) => id === 'pause-remediators')!.sentence, /^Pause health checks /);
  }
});

test('remediators of worker nodes are not paused', () => {
  const observation = addressChanged();
  knownValue(observation.remediators)[0]!.coversMasters = false;
  assert.deepEqual(planFor(observation).pins.remediators, []);
});

test('the plan says that one more failure causes an outage with three voters, but is tolerated with five', () => {
  assert.match(planFor(addressChanged()).residualRisk[0] ?? '', /outage/);
  const five = healthyCluster(['m-0', 'm-1', 'm-2', 'm-3', 'm-4']);
  assert.match(planFor(addressChanged('m-3', '10.78.0.99', five)).residualRisk[0] ?? '', /1 more can fail/);
});

test('the plan warns about etcd versions that store promotions where 3.6 does not read them', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) if (view.status.known) view.status.value.version = '3.5.16';
  assert.ok(planFor(observation).residualRisk.some((risk) => risk.includes('3.5.20')));
  assert.ok(!planFor(addressChanged()).residualRisk.some((risk) => risk.includes('3.5.20')));
});

test('an init container that rejects the address indicates an address change, even without a condition', () => {
  const observation = addressChanged();
  const pod = podOf(observation, 'master-2');
  crashLooping(observation, 'master-2');
  pod.containers[0] = {
    ...pod.containers[0]!,
    ready: false,
    state: 'waiting',
    reason: 'CrashLoopBackOff',
    restarts: 7,
  };
  assert.equal(planFor(observation).pins.cause, 'address-changed');
});

test('another master’s pod at an older revision does not turn lost data into an address change', () => {
  const observation = dataLost();
  podOf(observation, 'master-0').env['NODE_master_2_IP'] = '10.78.0.3';
  assert.equal(planFor(observation).pins.cause, 'data-lost');
});

test('an address change does not require SSH access to the node', () => {
  const observation = addressChanged();
  etcdMaster(observation, 'master-2').host = unknown('refused', '');
  assert.deepEqual(idsOf(planFor(observation)), idsOf(planFor(addressChanged())));
});

function certificatesOf(observation: EtcdObservation, secrets: string[], inAllCerts: string[]): void {
  etcdMaster(observation, 'master-2').certificates = known(
    { secrets: certificatesFor('master-2', secrets), inAllCerts: certificatesFor('master-2', inAllCerts) },
    '',
  );
}

function on416(): EtcdObservation {
  const observation = addressChanged();
  knownValue(observation.version).version = '4.16.21';
  const operator = knownValue(observation.operator);
  const message =
    "EtcdEndpointsController can't evaluate whether quorum is safe: etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant";
  replaceCondition(operator, condition('RevisionControllerDegraded', 'False', 'AsExpected', ''));
  replaceCondition(
    operator,
    condition('EtcdEndpointsDegraded', 'True', 'ErrorUpdatingEtcdEndpoints', message),
  );
  certificatesOf(observation, ['10.78.0.13'], ['10.78.0.13']);
  return observation;
}

function withoutDiskSpace(name: string): EtcdObservation {
  const observation = addressChanged();
  knownValue(etcdMaster(observation, name).room).freeBytes = 0;
  return observation;
}

function leaderIs(observation: EtcdObservation, name: string): void {
  const id = knownValue(etcdMaster(observation, name).view.self).memberId;
  for (const { view } of observation.masters) if (view.status.known) view.status.value.leader = id;
}
