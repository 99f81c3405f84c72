import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Lab } from '../../../lab/handle.ts';
import type { Loop } from '../../../lab/platform/loops.ts';
import { machineProvider, machineSet, machineSetController } from '../../../lab/platform/machine-set.ts';

const labels = { 'machine.openshift.io/cluster-api-machine-role': 'master' };
const owned = { labels, ownerReferences: [{ kind: 'ControlPlaneMachineSet' }] };
const machine = (index: number, metadata: object = owned, preDrain: object[] = [{}]) => ({
  metadata: { name: `m-${index}`, ...metadata },
  spec: { lifecycleHooks: { preDrain } },
  status: {
    phase: 'deletionTimestamp' in metadata ? 'Deleting' : 'Running',
    nodeRef: { name: `n-${index}` },
  },
});
const deleting = { ...owned, deletionTimestamp: '2026-11-22T20:00:00Z' };

/** The writes of one step, except those to a status. */
async function writesOf(loop: Loop, machines: object[], state: 'Active' | 'Inactive' = 'Active') {
  const lists: Record<string, object[]> = {
    machines,
    nodes: [],
    controlplanemachinesets: [machineSet(state)],
  };
  const writes: string[] = [];
  const api = {
    get: async (path: string) => ({ items: lists[path.split('/').at(-1)!] }),
    async send(method: string, path: string, body?: { metadata?: { name?: string } }) {
      const name = body?.metadata?.name?.replace(/.*-/, 'index ') ?? path.split('/').at(-1);
      if (name !== 'status') writes.push(`${method} ${name}`);
    },
  };
  await loop.step({ lab: { api } as Partial<Lab> as Lab, now: new Date(0), log() {} });
  return writes;
}

test('only an active set adopts Machines, and replaces one that is being deleted, once', async () => {
  const machines = [machine(0, { labels }), machine(1), machine(2, deleting)];
  assert.deepEqual(await writesOf(machineSetController(), machines, 'Inactive'), []);
  assert.deepEqual(await writesOf(machineSetController(), machines), ['PATCH m-0', 'POST index 2']);
  assert.deepEqual(await writesOf(machineSetController(), [...machines, machine(2)]), ['PATCH m-0']);
});

test('the provider deletes the Node and releases the Machine only without a hook', async () => {
  assert.deepEqual(await writesOf(machineProvider(), [machine(1, owned, []), machine(2, deleting)]), []);
  assert.deepEqual(await writesOf(machineProvider(), [machine(2, deleting, [])]), [
    'DELETE n-2',
    'PATCH m-2',
  ]);
});
