import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeToken } from '../../../lab/operator/events.ts';
import { clusterOperatorConditions } from '../../../lab/operator/rules/cluster-operator.ts';
import {
  nodesCondition,
  overridesCondition,
  pendingInstallerCondition,
  withCondition,
} from '../../../lab/operator/rules/conditions.ts';
import { OVERRIDE } from '../../../lab/operator/rules/quorum-guard.ts';
import { master } from './support.ts';

test('an empty overrides object blocks upgrades like a non-empty one', () => {
  assert.equal(overridesCondition(null).status, 'True');
  assert.equal(overridesCondition({}).message, 'setting: []');
  assert.equal(overridesCondition({ [OVERRIDE]: true, other: 1 }).message, `setting: [other ${OVERRIDE}]`);
});

test('a condition keeps its transition time if only its message changes', () => {
  const [before] = withCondition([], { type: 'X', status: 'True', message: 'a' }, '2026-11-22T17:00:00Z');
  assert.ok(before);
  const [same] = withCondition([before], { type: 'X', status: 'True', message: 'b' }, '2026-11-22T18:00:00Z');
  assert.deepEqual(same, { ...before, message: 'b' });
  const [other] = withCondition([before], { type: 'X', status: 'False' }, '2026-11-22T18:00:00Z');
  assert.equal(other?.lastTransitionTime, '2026-11-22T18:00:00Z');
});

test('an installer pod is reported as pending after 5 minutes, but only if a kubelet has started it', () => {
  const now = new Date('2026-11-22T18:00:00Z');
  const pending = { name: 'installer-3-master-2', node: 'master-2', startedAt: undefined };
  assert.equal(pendingInstallerCondition([pending], now).status, 'False');
  const started = { ...pending, startedAt: '2026-11-22T17:50:00Z' };
  assert.equal(pendingInstallerCondition([started], now).status, 'True');
  assert.equal(
    pendingInstallerCondition([{ ...pending, startedAt: '2026-11-22T17:56:00Z' }], now).status,
    'False',
  );
});

test('a node that is not ready is listed, although the reason is MasterNodesReady', () => {
  const bad = {
    ...master(1),
    ready: false,
    since: '2026-11-22T17:39:16Z',
    reason: 'NodeStatusUnknown',
    message: 'Kubelet stopped posting node status.',
  };
  const condition = nodesCondition([master(0), bad]);
  assert.equal(condition.reason, 'MasterNodesReady');
  assert.equal(
    condition.message,
    'The master nodes not ready: node "master-1" not ready since 2026-11-22 17:39:16 +0000 UTC because NodeStatusUnknown (Kubelet stopped posting node status.)',
  );
});

test('the ClusterOperator becomes Degraded only ten minutes after the cause', () => {
  assert.equal(degraded('2026-11-22T17:51:00Z')?.status, 'False');
  assert.deepEqual(degraded('2026-11-22T17:49:00Z'), {
    type: 'Degraded',
    status: 'True',
    reason: 'EtcdMembers_UnhealthyMembers',
    message: 'EtcdMembersDegraded: m',
  });
});

test('events are rate-limited to a burst of five, then one every five minutes', () => {
  let bucket: ReturnType<typeof takeToken>['bucket'] | undefined;
  const send = (at: number) => {
    const result = takeToken(bucket, at);
    bucket = result.bucket;
    return result.allowed;
  };
  assert.deepEqual(
    [1, 2, 3, 4, 5, 6, 7].map((at) => send(at)),
    [true, true, true, true, true, false, false],
  );
  assert.deepEqual([send(299_000), send(301_000), send(302_000)], [false, true, false]);
});

function degraded(since: string) {
  const what = {
    type: 'EtcdMembersDegraded',
    status: 'True',
    reason: 'UnhealthyMembers',
    message: 'm',
  } as const;
  const now = new Date('2026-11-22T18:00:00Z');
  return clusterOperatorConditions([{ ...what, lastTransitionTime: since }], now, 600_000)[0];
}
