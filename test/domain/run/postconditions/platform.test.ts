import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import type { ClusterOperator, StaticPodOperator } from '../../../../domain/cluster/platform-view.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import { verifyPlatformOperators } from '../../../../domain/run/postconditions/platform.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { decide } from '../../../support/decisions.ts';
import {
  healthyObservation,
  incidentOn,
  masterOf,
  masters,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';

const etcd: StaticPodOperator = {
  kind: 'etcd',
  latestAvailableRevision: 7,
  nodeStatuses: masters.map((nodeName) => ({
    nodeName,
    currentRevision: 7,
    targetRevision: 0,
    lastFailedRevision: 0,
  })),
  conditions: [],
};
const settled: ClusterOperator = {
  name: 'etcd',
  available: true,
  progressing: false,
  degraded: false,
  message: '',
};

function withPlatform(observation = healthyObservation()): Observation {
  observation.platform.operators = known([structuredClone(etcd)], '');
  observation.platform.clusterOperators = known([{ ...settled }], '');
  observation.platform.metal3 = known({ desired: 1, available: 1, pods: [] }, '');
  return observation;
}

test('a settled platform passes verification, and absent components are ignored', () => {
  const result = verifyPlatformOperators(withPlatform(), 'master-1');
  assert.deepEqual(result.missing, []);
  assert.equal(result.proofs.length, 6);
  assert.deepEqual(verifyPlatformOperators(healthyObservation(), 'master-1').missing, []);
});

const unsettled: [string, RegExp, (observation: Observation) => void][] = [
  [
    'a guard pod that is not ready',
    /guard pod.*etcd-guard-master-1/,
    (seen) =>
      (masterOf(seen, 'master-1').operatorPods = known(
        {
          guards: [{ namespace: 'openshift-etcd', name: 'etcd-guard-master-1', ready: false }],
          unacknowledged: [],
        },
        '',
      )),
  ],
  [
    'an installer pod that the kubelet has not started',
    /kubelet: installer-7-master-1/,
    (seen) =>
      (masterOf(seen, 'master-1').operatorPods = known(
        {
          guards: [],
          unacknowledged: [{ namespace: 'x', name: 'installer-7-master-1', createdAt: observedAt }],
        },
        '',
      )),
  ],
  [
    'an old revision on the node',
    /revision 6 of 7/,
    (seen) => seen.platform.operators.known && Object.assign(statusOf(seen), { currentRevision: 6 }),
  ],
  [
    'an operator that cannot be read',
    /static-pod operators.*Forbidden/,
    (seen) => (seen.platform.operators = unknown('Forbidden', '')),
  ],
  [
    'a ClusterOperator that is degraded',
    /ClusterOperators.*etcd/,
    (seen) => (seen.platform.clusterOperators = known([{ ...settled, degraded: true }], '')),
  ],
  [
    'a metal3 pod that is stuck terminating',
    /metal3.*0 of 1.*metal3-x is being deleted/,
    (seen) =>
      (seen.platform.metal3 = known(
        {
          desired: 1,
          available: 0,
          pods: [{ name: 'metal3-x', node: 'master-1', phase: 'Running', terminating: true }],
        },
        '',
      )),
  ],
];

function statusOf({ platform }: Observation): object {
  const { operators } = platform;
  assert.ok(operators.known && operators.value !== 'none');
  return operators.value[0]?.nodeStatuses[1] ?? assert.fail('master-1 has the second status');
}

for (const [what, missing, change] of unsettled) {
  test(`${what} fails exactly one check`, () => {
    const seen = withPlatform();
    change(seen);
    const result = verifyPlatformOperators(seen, 'master-1');
    assert.equal(result.missing.length, 1);
    assert.match(result.missing[0] ?? '', missing);
  });
}

function stepsOf(observation: Observation): string[] {
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan).steps.map(({ id }) => id);
}

test('operators are verified last, if there are any and no other master is lost', () => {
  assert.equal(stepsOf(withPlatform(incidentOn('master-1'))).at(-1), 'verify-platform');
  assert.ok(!stepsOf(incidentOn('master-1')).includes('verify-platform'));
  const unreadable = incidentOn('master-1');
  unreadable.platform.clusterOperators = unknown('HTTP 403: Forbidden', '');
  assert.equal(
    stepsOf(unreadable).at(-1),
    'verify-platform',
    'unreadable operators are not assumed to be absent',
  );
  const both = withPlatform(incidentOn('master-2', incidentOn('master-1')));
  assert.ok(
    !stepsOf(both).includes('verify-platform'),
    'operators stay degraded because of the other master',
  );
});

test('a ClusterOperator that was unhealthy before the node failed is named in the plan and not waited for', () => {
  const observation = withPlatform(incidentOn('master-1'));
  const { node } = masterOf(observation, 'master-1');
  assert.ok(node.known);
  Object.assign(node.value, { ready: 'Unknown', readySince: secondsAfter(observedAt, -600) });
  const degraded = { ...settled, degraded: true };
  observation.platform.clusterOperators = known(
    [
      { ...degraded, name: 'monitoring', since: secondsAfter(observedAt, -3600) },
      { ...degraded, name: 'dns', since: secondsAfter(observedAt, -480) },
      { ...degraded, name: 'console' },
    ],
    '',
  );
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed');
  const { pins: params, steps } = planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan);
  assert.deepEqual(params.unwellBefore, ['monitoring']);
  assert.match(steps.at(-1)?.proof ?? '', /except monitoring:/);
  const { missing } = verifyPlatformOperators(observation, 'master-1', params.unwellBefore);
  assert.match(missing.join(), /except monitoring .*: dns; console$/);

  Object.assign(node.value, { ready: 'True' });
  const early = decide(observation);
  assert.ok(early.kind === 'proceed');
  const { pins: earlyParameters } = planOf<KubeletPlan>('KubeletAuthRecovery', early.plan);
  assert.equal(
    earlyParameters.unwellBefore,
    undefined,
    'while the node is Ready, the cause of their state is unknown',
  );
});

test('only active remediators of masters are paused, from before the first change until after the last', () => {
  const observation = incidentOn('master-1');
  const check = {
    kind: 'MachineHealthCheck',
    namespace: 'openshift-machine-api',
    coversMasters: true,
    paused: false,
  } as const;
  observation.platform.remediators = known(
    [
      { ...check, name: 'masters' },
      { ...check, name: 'workers', coversMasters: false },
      { ...check, name: 'paused by a person', paused: true },
      { ...check, name: 'left by a run', pausedBy: ['0123456789ab'] },
    ],
    '',
  );
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed');
  const { pins: params, steps } = planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan);
  assert.deepEqual(params.remediators, [
    { kind: 'MachineHealthCheck', namespace: 'openshift-machine-api', name: 'masters' },
    {
      kind: 'MachineHealthCheck',
      namespace: 'openshift-machine-api',
      name: 'left by a run',
      pausedBy: ['0123456789ab'],
    },
  ]);
  assert.deepEqual(
    steps[1]?.changes.map(({ from }) => from),
    ['active', 'paused by run 0123456789ab; taken over if that run has finished'],
  );
  assert.deepEqual([steps[1]?.id, steps.at(-1)?.id], ['pause-remediators', 'resume-remediators']);
});
