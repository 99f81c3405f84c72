import { oneOf, someOf } from '../../domain/approvals/input-pattern.ts';
import { quarantinesOn } from '../../domain/cluster/etcd/quarantine.ts';
import { type ActivityResult, verifiedResult } from '../../domain/run/activities.ts';
import { describeLeftSnapshot } from '../../domain/run/choices/restore.ts';
import {
  guardWorkflowId,
  joining,
  joiningLater,
  type QuorumActivityInput,
  type QuorumPlan,
  type QuorumStepId,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { lossText } from '../../domain/runbooks/etcd-quorum-restore/plan/text.ts';
import { restoreOn } from '../../domain/runbooks/etcd-quorum-restore/platforms.ts';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { oldDataNote, restoreSnapshotNote } from '../../domain/runbooks/etcd-quorum-restore/steps/prepare.ts';
import { abortMeans } from '../../domain/runbooks/etcd-quorum-restore/steps/start.ts';
import { verifiesMembers } from '../../domain/runbooks/etcd-quorum-restore/steps/verify.ts';
import { listOf, shortListOf } from '../../domain/text.ts';
import { type Procedure, type StepContext, upTo, waitsUpTo } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import { type Ending, logEvent, type Run } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { revisionChanges } from '../steps/etcd-operator.ts';
import { clusterActivities, labelled } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';
import { patchedBefore050 } from '../temporal/patches.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { addMembersInTurn, joinThroughOperator, withRetries } from './join.ts';
import { observeQuorum } from './observe.ts';

/** Restores a lost etcd quorum with the method that loses the least data. Requires two approvals by default. */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdQuorumRestore,
    observe: observeQuorum,
    // Longer than any wait that the inventory can configure for the decision.
    pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    procedure: restoreQuorum,
    cleanUp: discardStagedSnapshot,
  });
}

/** The steps in order. Nothing is stopped until the new data is ready, or started until the old data is fenced. */
export function restoreQuorum({ cluster, pins: params }: QuorumPlan): Procedure<QuorumStepId> {
  const approved = { cluster, pins: params };
  let lostChanges: string[] = [];
  /** The postconditions that the verification steps have established so far. */
  let verified: string[] = [];
  const joins = { hasRequestedRevision: false };

  const startEtcd = (step: StepContext) =>
    step.pastPointOfNoReturn(() => step.activities.startQuorum(approved, upTo(20)), abortMeans);
  const addToVerified = (proofs: string[]) => {
    verified = [...verified, ...proofs];
    return { ...verifiedResult(proofs), proofs: verified };
  };

  return {
    prepare: {
      async run(step) {
        const result = await step.activities.prepareRestore(approved, withRetries(60));
        if (params.restore?.source.way !== 'snapshot') step.keep('snapshot', restoreSnapshotNote(params));
        return result;
      },
      rollback: (step) => step.activities.unfenceMasters({ ...approved, nodes: [params.first] }, upTo(10)),
    },

    'note-loss': {
      async run(step) {
        const { changes, ...result } = await step.activities.noteLoss(approved, upTo(3));
        lostChanges = [result.sentence, ...changes];
        return result;
      },
    },

    fence: {
      run(step) {
        for (const [directory, nodes] of quarantinesOn(params, params.fenced))
          step.keep(directory, oldDataNote(params, directory, nodes));
        return step.activities.fenceMasters(approved, upTo(15));
      },
      async rollback(step) {
        const result = await step.activities.unfenceMasters({ ...approved, nodes: params.fenced }, upTo(15));
        for (const [directory] of quarantinesOn(params, params.fenced)) step.keep(directory, undefined);
        return result;
      },
    },

    // Fences the unreachable masters when they return.
    guard: {
      run: () => startOldMemberGuard(approved),
      watchdogChanges: {
        fenceOldMember: { ...approved, node: oneOf(joiningLater(params)) },
        admitNext: { ...approved, nodes: someOf([...joining(params), ...joiningLater(params)]) },
      },
    },

    restore: {
      run: async (step) => ({ ...(await startEtcd(step)), lost: [lossText(params), ...lostChanges] }),
      // A failed precondition can mean that the old data was moved back outside this run, so a retry fences again.
      retryFrom: { from: ['fence'], after: ['PreconditionFailed'] },
    },

    // Instead of `restore`, if the old members still form a quorum with their existing data.
    'start-members': { run: startEtcd },

    api: { run: (step) => step.activities.bringApiBack({ ...approved, timeoutMs: 10 * 60_000 }, upTo(13)) },

    // `join` is used on OpenShift, and `add-members` on kubeadm.
    join: {
      run: (step) => joinThroughOperator(step, approved, joins),
      alsoChanges: revisionChanges(approved),
    },
    'add-members': {
      run: (step) => addMembersInTurn(step, approved),
      alsoChanges: { admitNext: { ...approved, nodes: someOf(joining(params)) } },
    },

    'verify-serving': {
      async run(step) {
        // If the `verify` step follows, it applies the soak time instead, because the operator is still restarting
        // members at this point.
        const soakMs = verifiesMembers(params) ? 0 : step.soakMs;
        const timeoutMs = 15 * 60_000 + soakMs;
        const { proofs } = await step.activities.proveQuorumServes(
          { ...approved, soakMs, timeoutMs },
          waitsUpTo(timeoutMs, 25),
        );
        return addToVerified(proofs);
      },
    },

    verify: {
      async run({ activities, soakMs }) {
        const timeoutMs = 30 * 60_000 + soakMs;
        const { proofs } = await activities.proveEtcdWhole(
          { ...approved, soakMs, timeoutMs },
          waitsUpTo(timeoutMs, 25),
        );
        return addToVerified(proofs);
      },
    },

    'verify-platform': {
      async run({ activities }) {
        const timeoutMs = 30 * 60_000;
        const { proofs, notReady } = await activities.provePlatformRestored(
          { ...approved, soakMs: 0, timeoutMs },
          waitsUpTo(timeoutMs, 5),
        );
        const result = addToVerified(proofs);
        if (notReady.length === 0) return result;
        return { ...result, next: restoreOn(params).verifyPlatform.notReady(shortListOf(notReady)) };
      },
    },
  };
}

async function startOldMemberGuard({ cluster, pins: params }: QuorumActivityInput): Promise<ActivityResult> {
  const id = guardWorkflowId(cluster, params.runId);
  const pendingMasters = listOf(joiningLater(params));
  const started = await startDetached('OldMemberGuard', id, { cluster, pins: params }, [
    `OldMemberGuard ${cluster}: ${pendingMasters}`,
    'When a master that was unreachable during the restore returns, this workflow quarantines its old data and lets it rejoin.',
  ]);
  return { changed: started !== undefined, sentence: `Workflow ${id} is waiting for ${pendingMasters}.` };
}

/** The run removes the file, because the command that sent it exits long before an approval or an expiry. */
async function discardStagedSnapshot(run: Run, ending: Ending): Promise<Ending> {
  const { cluster, node, staged } = run.request;
  if (!staged || staged.expected || node === undefined || !patchedBefore050('discard-staged-snapshot'))
    return ending;
  try {
    await clusterActivities(cluster).change.discardStagedSnapshot.executeWithOptions(
      // An unreachable master must not hold up the next recovery.
      { ...labelled(`Remove the decrypted snapshot from ${node}`), scheduleToCloseTimeout: '1m' },
      [{ cluster, node, id: staged.id }],
    );
    logEvent(run, `Removed the decrypted snapshot from ${node}.`);
    return ending;
  } catch (error) {
    const left = describeLeftSnapshot(node, staged.id, describeFailure(error).message);
    return { ...ending, handOver: `${left} ${ending.handOver ?? ''}`.trim() };
  }
}
