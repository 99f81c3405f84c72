import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Api } from '../../../lab/cluster/api/client.ts';
import type { PodObject } from '../../../lab/cluster/api/objects.ts';
import { createDebouncer } from '../../../lab/operator/context.ts';
import { operandOf } from '../../../lab/operator/operand.ts';
import { openStatus } from '../../../lab/operator/own-status.ts';
import { missingPodCondition, staticPodsCondition } from '../../../lab/operator/rules/conditions.ts';
import { PROFILES } from '../../../lab/operator/rules/profiles.ts';
import { operand, status, three } from './support.ts';

type ContainerStatus = NonNullable<NonNullable<PodObject['status']>['containerStatuses']>[number];

const running: ContainerStatus = { name: 'etcd', ready: true, state: { running: {} } };

function mirrorPod(...containerStatuses: ContainerStatus[]): PodObject {
  return {
    metadata: {
      name: 'etcd-master-2',
      uid: 'u',
      creationTimestamp: '2026-11-22T17:00:00Z',
      labels: { app: 'etcd', revision: '7' },
      annotations: { 'kubernetes.io/config.mirror': 'hash' },
    },
    spec: { nodeName: 'master-2' },
    status: { phase: 'Running', podIP: '10.0.0.13', containerStatuses },
  };
}

test('only a mirror pod of etcd is an operand', () => {
  const seen = operandOf(mirrorPod(running));
  assert.deepEqual(
    [seen?.node, seen?.revision, seen?.ready, seen?.etcdRunsNotReady],
    ['master-2', 7, true, false],
  );
  const { annotations: _mirror, ...metadata } = mirrorPod(running).metadata;
  assert.equal(operandOf({ ...mirrorPod(running), metadata }), undefined);
  const guard = { ...mirrorPod(running).metadata, labels: { app: 'guard' } };
  assert.equal(operandOf({ ...mirrorPod(running), metadata: guard }), undefined);
});

test('a crash-looping container is reported, but one that is waiting for init containers is not', () => {
  assert.deepEqual(operandOf(mirrorPod(waiting('PodInitializing')))?.failures, []);
  assert.deepEqual(operandOf(mirrorPod(waiting('CrashLoopBackOff')))?.failures, [
    'pod/etcd-master-2 container "etcd" is waiting: CrashLoopBackOff: ',
  ]);
  assert.equal(operandOf(mirrorPod(terminated(1)))?.failures.length, 1);
  assert.equal(operandOf(mirrorPod(terminated(0)))?.failures.length, 0);
});

test('a starting container is reported without degrading the operator', () => {
  const starting = { ...running, ready: false, state: { running: { startedAt: '2026-11-22T17:39:16Z' } } };
  const seen = operandOf(mirrorPod(starting));
  assert.ok(seen);
  assert.deepEqual(staticPodsCondition([seen]), {
    type: 'StaticPodsDegraded',
    status: 'False',
    reason: 'Error',
    message: 'pod/etcd-master-2 container "etcd" started at 2026-11-22 17:39:16 +0000 UTC is still not ready',
  });
  assert.equal(staticPodsCondition([seen, { ...operand(1), failures: ['it crashes'] }]).status, 'True');
});

test('a running but unready etcd is a candidate for a new member', () => {
  const seen = operandOf(mirrorPod({ ...running, ready: false }));
  assert.deepEqual([seen?.ready, seen?.etcdRunsNotReady], [false, true]);
});

test('an installed pod that is missing is reported after three minutes', () => {
  const now = new Date('2026-11-22T18:00:00Z');
  const installed = { node: 'master-2', revision: 3, finishedAt: '2026-11-22T17:56:00Z' };
  const others = three(operand).slice(0, 2);
  assert.match(
    missingPodCondition([installed], others, now).message ?? '',
    /for revision: 3 on node: "master-2" didn't show up/,
  );
  assert.equal(
    missingPodCondition([{ ...installed, finishedAt: '2026-11-22T17:58:00Z' }], others, now).status,
    'False',
  );
  assert.equal(
    missingPodCondition([installed], [...others, { ...operand(2), revision: 4 }], now).status,
    'False',
  );
});

test('a debounced action is due once its condition has lasted long enough, and resets when the condition clears', () => {
  const due = createDebouncer();
  assert.equal(due('pod', 'a', 0), true);
  assert.equal(due('pod', 'b', 60_000), false);
  assert.equal(due('pod', undefined, 0), false);
  assert.equal(due('pod', 'b', 0), true);
});

test('the status is written only when it changes, and the newer release writes zero fields only at even revisions', async () => {
  const written: { nodeStatuses: object[] }[] = [];
  const api: Api = {
    get: () => Promise.reject(new Error('unexpected call')),
    send: async <T>(_method: string, _path: string, body: unknown) => {
      written.push((body as { status: { nodeStatuses: object[] } }).status);
      return body as T;
    },
  };
  const ownStatus = openStatus(
    { status: { latestAvailableRevision: 2, nodeStatuses: [{ nodeName: 'master-0', currentRevision: 2 }] } },
    PROFILES.main,
  );
  assert.deepEqual(ownStatus.nodes(), [status(0, 2)]);
  await ownStatus.flush(api);
  await ownStatus.flush(api);
  assert.equal(written.length, 1);
  assert.deepEqual(written[0]?.nodeStatuses, [status(0, 2)]);
  ownStatus.setLatest(3);
  await ownStatus.flush(api);
  assert.deepEqual(written[1]?.nodeStatuses, [{ nodeName: 'master-0', currentRevision: 2 }]);
});

function waiting(reason: string): ContainerStatus {
  return { name: 'etcd', ready: false, state: { waiting: { reason } } };
}

function terminated(exitCode: number): ContainerStatus {
  return { name: 'etcd', ready: false, state: { terminated: { exitCode } } };
}
