import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defaultPolicy } from '../../domain/run/policy/policy.ts';
import { cleanUp } from '../../workflows/cleanup/workflow.ts';
import { holdRollbackWhilePaused, holdWhilePaused } from '../../workflows/engine/execute/hold.ts';
import { pastPointOfNoReturn, postpone } from '../../workflows/engine/execute/point-of-no-return.ts';
import { rollBack } from '../../workflows/engine/execute/roll-back.ts';
import { stepContext } from '../../workflows/engine/execute/step-executor.ts';
import { verifySignature } from '../../workflows/engine/handlers/verify-signature.ts';
import { handleReset } from '../../workflows/engine/reset.ts';
import type { Run } from '../../workflows/engine/run.ts';
import { forceRevision } from '../../workflows/etcd-quorum-restore/join.ts';
import { recheckPreconditions } from '../../workflows/etcd-recovery/recheck.ts';
import { recoverMember } from '../../workflows/etcd-recovery/workflow.ts';
import { recoverKubelet } from '../../workflows/kubelet-auth-recovery/workflow.ts';
import { ensureNewRevision } from '../../workflows/steps/etcd-operator.ts';
import { blocked } from '../client/support/states.ts';
import { healthyCluster } from '../support/etcd/observations.ts';
import { healthyObservation } from '../support/observations.ts';
import { approvedRun } from './approved-run.ts';

const plan = {
  cluster: 'lab',
  target: 'master-1',
  pins: { executor: { node: 'master-0' }, target: {}, pauses: [{ runs: ['r0'] }] },
} as never;
const postponed = { type: 'StepPostponed', details: [{ unbegun: true }] };
const refused = { type: 'PreconditionFailed' };
const interruptions = ['abort', 'reset', 'withdrawal', 'rejection'] as const;
const stepOf = (run: Run) => stepContext(run, { id: 'remove', name: '', label: '' });
const recheck = (run: Run) => recheckPreconditions(stepOf(run), { plan, memory: {}, touches: 'member' });
const act = async () => {};
const notStarted = () => Promise.reject(postpone('paused', 'notStarted'));
const lost = () => Promise.reject(new Error('lost'));

/** The first reading finds a pause, which then ends. */
function onePause() {
  const readings = [{ state: 'pending', since: '' }];
  return { readBrake: () => readings.pop() ?? { state: 'off' }, awaitBrake: () => ({ state: 'off' }) };
}

describe('an irreversible action', () => {
  for (const name of interruptions)
    it(`does not start after a last-moment ${name}`, async (t) => {
      const { run, interrupt } = approvedRun(t);
      interrupt[name]();
      await assert.rejects(pastPointOfNoReturn(run, 'remove', lost), postponed);
      assert.equal(run.state.pastPointOfNoReturn, undefined);
    });

  it('closes the approval request, and counts unless no attempt ever started', async (t) => {
    const { run, gate } = approvedRun(t);
    for (const [attempt, expected] of [
      [notStarted, undefined],
      [lost, 'remove'],
      [notStarted, 'remove'],
    ] as const) {
      await assert.rejects(pastPointOfNoReturn(run, 'remove', attempt));
      assert.equal(run.state.pastPointOfNoReturn?.stepId, expected);
    }
    assert.ok(gate.closed);
  });

  it('is not left halfway by a late abort', async (t) => {
    const { run, interrupt } = approvedRun(t);
    await pastPointOfNoReturn(run, 'remove', act);
    interrupt.abort();
    await assert.doesNotReject(pastPointOfNoReturn(run, 'add', act));
  });

  for (const [isPast, expected] of [
    [false, ['second', 'always']],
    [true, ['always']],
  ] as const)
    it(`that has ${isPast ? '' : 'not '}started leaves these rollbacks: ${expected.join(', ')}`, async (t) => {
      const { run, interrupt } = approvedRun(t);
      const steps = ['always', 'second', 'pending'].map((id) => ({ id, title: id, sentence: id }));
      run.state.steps = steps.map(({ id }) =>
        id === 'pending'
          ? { id, sentence: id, state: 'pending' }
          : { id, sentence: id, state: 'done', startedAt: run.state.startedAt },
      );
      if (isPast) await pastPointOfNoReturn(run, 'second', act, 'the member stays removed');
      interrupt.abort();
      const undone: string[] = [];
      const executor = ({ id }: { id: string }) => ({
        alwaysRollBack: id === 'always',
        rollback: async () => ({ sentence: `rollback ${undone.push(id)}` }),
      });
      await rollBack(run, executor as never, { ...blocked().plan, steps } as never);
      assert.deepEqual(undone, expected);
    });
});

it('a reset renews every nonce', (t) => {
  const { run, gate, interrupt } = approvedRun(t);
  run.state.blocked = blocked().blocked!;
  const nonces = () => [run.state.nonce, run.state.blocked?.nonce, gate.nonce, gate.subject.nonce];
  const before = nonces();
  interrupt.reset();
  handleReset(run);
  assert.deepEqual([nonces().filter((one) => before.includes(one)), run.state.actedBefore], [[], true]);
});

it('a signature that cannot be verified does not count', async (t) => {
  const { run } = approvedRun(t, { verifyStatement: lost });
  assert.partialDeepStrictEqual(await verifySignature(run, 'vote', { by: 'Anna' }), {
    refused: 'NotVerified',
  });
});

describe('a pause', () => {
  for (const hold of [holdWhilePaused, holdRollbackWhilePaused])
    it(`is assumed by ${hold.name} for as long as it cannot be read`, async (t) => {
      const readings = [lost, () => ({ state: 'off' })];
      const { run } = approvedRun(t, { readBrake: lost, awaitBrake: () => readings.shift()!() });
      assert.deepEqual([await hold(run), readings], ['released', []]);
    });

  for (const [ageMs, held] of [
    [3000, 'not'],
    [3001, 'released'],
  ] as const)
    it(`is ${held === 'not' ? 'not ' : ''}read again ${ageMs} ms after an activity has read it`, async (t) => {
      t.mock.timers.enable({ apis: ['Date'], now: ageMs });
      const { run } = approvedRun(t, onePause());
      run.notPausedAt = 0;
      assert.equal(await holdWhilePaused(run), held);
    });

  it("repeats a step's check", async (t) => {
    let checks = 0;
    const { run } = approvedRun(t, onePause());
    assert.equal(await stepOf(run).recheckAfterPause(async () => ++checks), 2);
  });
});

describe('the recheck before an etcd member is changed', () => {
  const observed = { observeEtcd: healthyCluster };

  for (const name of interruptions)
    it(`notices a concurrent ${name}`, async (t) => {
      const { run, interrupt } = approvedRun(t, {
        ...observed,
        objectToMemberChange: (): void => interrupt[name](),
      });
      await assert.rejects(recheck(run), postponed);
    });

  it('is repeated after a pause', async (t) => {
    const objectToMemberChange = t.mock.fn();
    await recheck(approvedRun(t, { ...observed, ...onePause(), objectToMemberChange }).run);
    assert.equal(objectToMemberChange.mock.callCount(), 2);
  });

  for (const [kind, isPast, withdraws] of [
    ['refuse', false, true],
    ['refuse', true, false],
    ['proceed', false, false],
  ] as const)
    it(`${withdraws ? 'withdraws' : 'blocks'} on "${kind}" ${isPast ? 'after' : 'before'} the removal`, async (t) => {
      const { run } = approvedRun(t, {
        ...observed,
        objectToMemberChange: () => ({ because: 'no quorum' }),
        decideEtcdRecovery: () => ({ kind }),
      });
      if (isPast) await pastPointOfNoReturn(run, 'remove', act);
      await assert.rejects(recheck(run), withdraws ? postponed : refused);
      assert.equal(run.withdrawn !== undefined, withdraws);
    });
});

describe('a step stops', () => {
  it('before it grants cluster-admin, if another master is unhealthy or the run was aborted', async (t) => {
    const { run, interrupt } = approvedRun(t, {
      observeControlPlane: healthyObservation,
      objectToRestart: () => ({ because: 'master-2 is down' }),
    });
    const grantAdmin = async () => recoverKubelet(plan)['admin-kubeconfig'].recheck!(stepOf(run));
    await assert.rejects(grantAdmin, refused);
    interrupt.abort();
    await assert.rejects(grantAdmin, postponed);
  });

  it('before it disables the quorum guard, if the revision cannot be read', async (t) => {
    const { run } = approvedRun(t, { readEtcdGate: () => ({ latestAvailableRevision: 0 }) });
    await assert.rejects(forceRevision(stepOf(run), plan), refused);
  });

  it('before it disables the quorum guard, if the state of the guard is unknown', async (t) => {
    const { run } = approvedRun(t, { readEtcdGate: () => ({ gate: 'unknown' }) });
    await assert.rejects(ensureNewRevision(stepOf(run), plan), refused);
  });

  it('before it reports the quorum guard as restored, if the override is still set', async (t) => {
    const { run } = approvedRun(t, { readLease: () => ({ state: 'held', back: '' }) });
    await assert.rejects(recoverMember(plan, {})['override-lease'].rollback!(stepOf(run)), {
      type: 'LeaseForeign',
    });
  });

  it('before it resumes the remediators, if a master has failed since the approval', async (t) => {
    const { run } = approvedRun(t, {
      observeControlPlane: healthyObservation,
      readPolicy: () => ({ policy: defaultPolicy }),
      recoveryHistory: () => ({}),
      decideCleanup: () => ({ kind: 'refuse', reason: 'NodeUnhealthy', evidence: [] }),
    });
    await assert.rejects(cleanUp(plan)['resume-remediators'].recheck!(stepOf(run)), refused);
  });
});
