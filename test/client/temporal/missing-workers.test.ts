import assert from 'node:assert/strict';
import { it } from 'node:test';
import { fakeTemporal } from '../support/fake-temporal.ts';

const cases: [string, Parameters<typeof fakeTemporal>[0], workflows: boolean, clusters: string[]][] = [
  ['an idle worker in a long poll', { pollers: { runbooks: 55, 'cluster/lab': 55 } }, false, []],
  ['a dead worker that is still listed', { pollers: { runbooks: 80, 'cluster/lab': 80 } }, true, ['lab']],
  ['a task that nobody takes', { pollers: { runbooks: 15 }, backlogSeconds: 12 }, true, ['lab']],
  ['a busy worker with a backlog', { backlogSeconds: 40 }, false, []],
  ['a worker only for other clusters', { pollers: { runbooks: 0 } }, false, ['lab']],
  [
    'a shared queue',
    { pollers: { runbooks: 0, 'shared/eu': 0 }, shared: { 'shared/eu': ['lab'] } },
    false,
    [],
  ],
  ['queues that cannot be described', { describeQueue: new Error('denied') }, false, []],
];

for (const [name, behavior, workflows, clusters] of cases)
  it(`missing workers: ${name}`, async (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: 1e12 });
    assert.deepEqual(await fakeTemporal(behavior).gateway.missingWorkers(['lab']), { workflows, clusters });
  });

it('missing workers: a large fleet takes no call per cluster', async () => {
  const names = Array.from({ length: 1000 }, (_, index) => `prod-${index}`);
  const sharing = names.slice(0, 500);
  const { gateway, calls } = fakeTemporal({ shared: { 'shared/eu': sharing } });
  assert.deepEqual(await gateway.missingWorkers(names), {
    workflows: false,
    clusters: sharing,
    isPartial: true,
  });
  assert.deepEqual(calls['describeTaskQueue'], [['runbooks'], ['shared/eu']]);
});
