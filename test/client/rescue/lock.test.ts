import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { createClusterLock } from '../../../activities/engine/lock/cluster-lock.ts';
import { adoptRunLock, lockForRun } from '../../../activities/engine/lock/run-lock.ts';
import { holdLock, type LockRequest } from '../../../client/rescue/lock.ts';
import { clusterFrom } from '../../../client/rescue/session.ts';
import { findRescue, openState } from '../../../client/rescue/state.ts';
import { guardChanges } from '../../../client/rescue/worker.ts';
import { nodeRunId } from '../../../domain/run/run.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { poll, succeeds } from '../../../lib/wait.ts';
import { fakeNetwork, membersOf } from './support/network.ts';

const file = 'run/control-plane-recovery/cluster-lock';

async function twoMasters(t: TestContext) {
  const network = fakeNetwork(t);
  const nodes = [0, 1].map((index) => network.master(index, { members: membersOf(0, 1) }));
  const discovery = await network.discover(0, 1);
  const cluster = clusterFrom(discovery, 'prod');
  return {
    nodes,
    access: { cluster, transport: cluster.session.transportTo(cluster) },
    locked: () => nodes.map((node) => node.has(file)),
    makeStale: (which = nodes) => {
      for (const node of which) node.write(file, node.read(file).replace(/ \d+ /, ' 0 '));
    },
    person: async (by: string) => {
      const state = await openState(
        { XDG_STATE_HOME: join(network.env.XDG_STATE_HOME, by) },
        discovery,
        'prod',
      );
      t.after(() => state[Symbol.dispose]());
      const hold = (request: Partial<LockRequest> = {}) =>
        holdLock(cluster, state, { by, takeOver: false, isDecided: false, warn() {}, ...request });
      const interruptRepair = async () => {
        await using lock = await hold();
        await state.update({ isRepairing: true, approved: ['run'] });
        await lock.renew();
      };
      return { state, hold, interruptRepair };
    },
  };
}

function inRun(runId: string, status = { name: 'RUNNING' }) {
  const client = {
    withAbortSignal: (_signal: AbortSignal, call: () => Promise<unknown>) => call(),
    workflow: { getHandle: () => ({ describe: async () => ({ status, startTime: new Date(0) }) }) },
  } as unknown as Client; // only the parts that the lock uses
  const info = { workflowType: 'EtcdRecovery', workflowExecution: { workflowId: 'recovery/prod', runId } };
  return new MockActivityEnvironment(info, { client, logger: new DefaultLogger('ERROR') });
}

const refuseConnection = () => Promise.reject(new Error('Connection refused'));

type GuardOptions = Parameters<typeof guardChanges>[0];

function guardOf(t: TestContext, options: Pick<GuardOptions, 'state' | 'lock'> & Partial<GuardOptions>) {
  return guardChanges({ isDryRun: false, changesAllowed: Promise.resolve(), signal: t.signal, ...options });
}

describe('the lock on the masters', () => {
  it("keeps a second rescue and a site's worker out, until it is released", async (t) => {
    const { person, access, locked } = await twoMasters(t);
    const [ada, grace] = [await person('ada'), await person('grace')];
    {
      await using lock = await ada.hold();
      await assert.rejects(grace.hold({ takeOver: true }), {
        code: 'AnotherRecoveryOpen',
        message: /rescue by ada/,
      });
      await assert.rejects(inRun('refused').run(lockForRun, access), {
        type: 'ClusterLocked',
        details: [{ unbegun: true }],
      });
      await lock.confirm();
    }
    assert.deepEqual(locked(), [false, false]);
  });

  it("is held by a site's run from its first change to its end", async (t) => {
    const { person, access, locked } = await twoMasters(t);
    await createClusterLock(access, {
      kind: 'worker',
      id: 'killed',
      description: 'an earlier run',
    }).acquire();
    const status = { name: 'RUNNING' };
    await inRun('next', status).run(lockForRun, access);
    await assert.rejects((await person('ada')).hold(), /EtcdRecovery \(recovery\/prod\) on the worker/);
    status.name = 'COMPLETED';
    assert.ok(await poll(() => !locked().includes(true), { everyMs: 50, maxTries: 1200 }));
  });

  it('is taken over only on request and if stale everywhere, and its repair is then never resumed', async (t) => {
    const { person, nodes, makeStale } = await twoMasters(t);
    const [ada, grace] = [await person('ada'), await person('grace')];
    await ada.interruptRepair();
    makeStale(nodes.slice(1));
    await assert.rejects(grace.hold({ takeOver: true }), { next: /Let it finish/ });
    makeStale();
    await assert.rejects(grace.hold(), { code: 'AnotherRecoveryOpen', next: /is stale/ });
    await (await grace.hold({ takeOver: true }))[Symbol.asyncDispose]();
    for (const node of nodes) node.remove('run/control-plane-recovery');
    await using lock = await ada.hold();
    assert.deepEqual([ada.state.record.isRepairing, lock.lost.aborted], [false, false]);
  });

  it('survives a reboot, and a repair whose lock is gone resumes only on request', async (t) => {
    const { person, nodes } = await twoMasters(t);
    const ada = await person('ada');
    await ada.interruptRepair();
    for (const node of nodes) node.remove(file);
    await assert.rejects((await person('grace')).hold(), /a rescue by ada/);
    for (const node of nodes) node.remove('var/lib/control-plane-recovery');
    await assert.rejects(ada.hold(), { next: /--resolve retry/ });
    await (await ada.hold({ isDecided: true }))[Symbol.asyncDispose]();
  });

  it('does not block a site once a rescue that changed nothing is stale', async (t) => {
    const { access, makeStale } = await twoMasters(t);
    const acquire = (kind: 'planning' | 'rescue' | 'worker', id: string) =>
      createClusterLock(access, { kind, id, description: id }).acquire();
    await acquire('rescue', 'killed');
    makeStale();
    assert.equal((await acquire('worker', 'run'))?.holder, 'killed');
    await acquire('planning', 'killed');
    makeStale();
    assert.equal(await acquire('worker', 'run'), undefined);
  });

  it('is released by a restarted worker that makes no more changes', async (t) => {
    const { access, locked } = await twoMasters(t);
    await createClusterLock(access, { kind: 'worker', id: 'verifying', description: '' }).acquire();
    await inRun('verifying', { name: 'COMPLETED' }).run(async () =>
      adoptRunLock(access.cluster, () => access.transport),
    );
    assert.ok(await poll(() => !locked().includes(true), { everyMs: 50, maxTries: 1200 }));
  });

  it('is released by a restarted worker that could not reach any master at first', async (t) => {
    const { access, locked } = await twoMasters(t);
    await createClusterLock(access, { kind: 'worker', id: 'rebooted', description: '' }).acquire();
    const status = { name: 'RUNNING' };
    const run = t.mock.fn(access.transport.run.bind(access.transport));
    const refuse = async () => {
      status.name = 'COMPLETED';
      throw new Error('Connection refused');
    };
    for (const call of [0, 1]) run.mock.mockImplementationOnce(refuse, call);
    await inRun('rebooted', status).run(async () =>
      adoptRunLock(access.cluster, () => ({ ...access.transport, run })),
    );
    assert.ok(await poll(() => !locked().includes(true), { everyMs: 50, maxTries: 1200 }));
  });

  it('is released although the masters were unreachable when the run ended', async (t) => {
    const { access, locked } = await twoMasters(t);
    const run = t.mock.fn(access.transport.run.bind(access.transport));
    // The first two calls take the lock.
    for (const call of [2, 3]) run.mock.mockImplementationOnce(refuseConnection, call);
    await inRun('ended', { name: 'COMPLETED' }).run(lockForRun, {
      ...access,
      transport: { ...access.transport, run },
    });
    assert.deepEqual(locked(), [true, true]);
    assert.ok(await poll(() => !locked().includes(true), { everyMs: 50, maxTries: 1200 }));
  });

  it('is released by a restarted worker whose first release fails', async (t) => {
    const { access, locked } = await twoMasters(t);
    await createClusterLock(access, { kind: 'worker', id: 'adopted', description: '' }).acquire();
    const run = t.mock.fn(access.transport.run.bind(access.transport));
    // The first two calls read the lock.
    for (const call of [2, 3]) run.mock.mockImplementationOnce(refuseConnection, call);
    await inRun('adopted', { name: 'COMPLETED' }).run(async () =>
      adoptRunLock(access.cluster, () => ({ ...access.transport, run })),
    );
    assert.ok(await poll(() => !locked().includes(true), { everyMs: 50, maxTries: 1200 }));
  });

  it('counts a damaged lock as held, and leaves no part of its own after a conflict', async (t) => {
    const { access, nodes, locked } = await twoMasters(t);
    nodes[1]!.write(file, '');
    const conflict = await createClusterLock(access, {
      kind: 'worker',
      id: 'run',
      description: '',
    }).acquire();
    assert.deepEqual([conflict?.holder, locked()], ['an unknown holder', [false, true]]);
  });

  it('is checked again after the machine has slept, and needs at least one master', async (t) => {
    const { access, nodes } = await twoMasters(t);
    t.mock.timers.enable({ apis: ['Date'] });
    const lock = createClusterLock(access, { kind: 'rescue', id: 'laptop', description: '' });
    nodes[0]!.powerOff();
    assert.equal(await lock.acquire(), undefined);
    nodes[1]!.powerOff();
    assert.equal(await lock.confirm(), undefined);
    t.mock.timers.tick(41_000);
    await assert.rejects(lock.confirm(), { type: 'NodeUnreachable' });
  });

  it('permits changes only to a run that was approved in this rescue', async (t) => {
    const { state, hold } = await (await twoMasters(t)).person('ada');
    await using lock = await hold();
    await state.update({ approved: ['other', 'approved'], isRepairing: true });
    const guard = guardOf(t, { state, lock });
    await inRun('approved').run(guard, 'prod');
    await assert.rejects(inRun('other').run(guard, 'prod'), /was not approved/);
  });

  it('holds back a change until an abort has been sent', async (t) => {
    const { state, hold } = await (await twoMasters(t)).person('ada');
    await using lock = await hold();
    await state.update({ approved: ['approved'], isRepairing: true });
    const confirm = t.mock.method(lock, 'confirm', async () => {});
    const { promise: changesAllowed, resolve: allowChanges } = Promise.withResolvers<void>();
    const guard = guardOf(t, { state, lock, changesAllowed });
    const change = inRun('approved').run(guard, 'prod');
    await setImmediate();
    assert.equal(confirm.mock.callCount(), 0);
    allowChanges();
    await change;
    assert.equal(confirm.mock.callCount(), 1);
  });

  it("permits a guard's workflow ID only to fence and add members, and only while a guard may be open", async (t) => {
    const { state, hold } = await (await twoMasters(t)).person('ada');
    await using lock = await hold();
    const guard = guardOf(t, { state, lock });
    async function permitted(runId: string) {
      const workflowExecution = { workflowId: guardWorkflowId('prod', nodeRunId(runId)), runId: 'guard' };
      const names = [];
      for (const activityType of ['fenceOldMember', 'admitNext', 'restartKubelet', 'runStepScript']) {
        const logger = new DefaultLogger('ERROR');
        const environment = new MockActivityEnvironment({ activityType, workflowExecution }, { logger });
        if (await succeeds(environment.run(guard, 'prod'))) names.push(activityType);
      }
      return names;
    }
    await state.update({ approved: ['restore'], isWatching: true });
    assert.deepEqual(await permitted('restore'), ['fenceOldMember', 'admitNext']);
    assert.deepEqual(await permitted('unknown'), []);
    await state.update({ isWatching: false });
    assert.deepEqual(await permitted('restore'), []);
  });
});

describe("a rescue's state", () => {
  it('is used by one command at a time, never for a clone, and if damaged stops only its own cluster', async (t) => {
    const network = fakeNetwork(t);
    const original = network.master(0, { members: membersOf(0) });
    const discovery = await network.discover(0);
    using state = await openState(network.env, discovery, 'prod');
    await state.update({ isRepairing: true });
    await assert.rejects(openState(network.env, discovery, 'renamed'), { code: 'AnotherRecoveryOpen' });
    original.powerOff();
    network.master(0, { members: membersOf(0) });
    assert.equal(await findRescue(network.env, (await network.discover(0)).reached), undefined);
    writeFileSync(join(state.directory, 'rescue.json'), '{');
    await assert.rejects(openState(network.env, discovery, 'renamed'), /damaged/);

    const another = await network.discover(0);
    using _ = await openState(network.env, another, 'staging');
    assert.match(another.warnings.join(), /prod-\w+\/rescue\.json is unreadable.* another cluster/);
  });
});
