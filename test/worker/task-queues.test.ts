import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseInventory } from '../../worker/config/inventory.ts';
import { chooseQueues } from '../../worker/task-queues.ts';

const file = 'clusters.yaml';
const text = `clusters:
  simulated-a: { simulated: a }
  simulated-b: { simulated: b, taskQueue: eu }
  simulated-c: { simulated: c, taskQueue: eu }
  simulated-d: { simulated: d, taskQueue: us }
`;
const inventory = { file, ...parseInventory(text, { file, baseDir: '/etc/cpr' }) };
const eu = { 'shared/eu': ['simulated-b', 'simulated-c'] };

describe('the task queues of a worker', () => {
  it('are those of all clusters by default', () => {
    assert.deepEqual(chooseQueues(inventory, {}), {
      'cluster/simulated-a': ['simulated-a'],
      ...eu,
      'shared/us': ['simulated-d'],
    });
  });

  it('can be selected by queue, by cluster or both', () => {
    assert.deepEqual(chooseQueues(inventory, { taskQueues: ['eu'] }), eu);
    assert.deepEqual(chooseQueues(inventory, { clusters: ['simulated-c', 'simulated-b'] }), eu);
    assert.deepEqual(chooseQueues(inventory, { clusters: ['simulated-a'], taskQueues: ['eu'] }), {
      'cluster/simulated-a': ['simulated-a'],
      ...eu,
    });
  });

  it('cannot be served in part', () => {
    assert.throws(
      () => chooseQueues(inventory, { clusters: ['simulated-b'] }),
      /simulated-b .*simulated-c.*--task-queue eu/,
    );
  });

  it('must exist', () => {
    for (const name of ['asia', ''])
      assert.throws(() => chooseQueues(inventory, { taskQueues: [name] }), /no task queue .*: eu, us\./);
  });
});
