import { verifiedResult } from '../../domain/run/activities.ts';
import type { Touches } from '../../domain/runbooks/etcd-recovery/before-change.ts';
import {
  archiveNote,
  dataStaysInQuarantine,
  markerNote,
  newAddressStays,
  peerUrlNotRestored,
  quarantineNote,
} from '../../domain/runbooks/etcd-recovery/notes.ts';
import type { EtcdPlan } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { recoveryOn } from '../../domain/runbooks/etcd-recovery/platforms.ts';
import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import type { EtcdStepId } from '../../domain/runbooks/etcd-recovery/steps.ts';
import { type Procedure, type StepContext, stepFailure, type StepOptions } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import {
  awaitGoal,
  ensureNewRevision,
  revisionChanges,
  verifyQuorumGuardRestored,
} from '../steps/etcd-operator.ts';
import { pauseRemediators, resumeRemediators } from '../steps/remediators.ts';
import { snapshotSteps } from '../steps/snapshot.ts';
import { describeFailure } from '../temporal/failures.ts';
import { type Memory, observeAndDecide, paceOf, readMemberState } from './observe.ts';
import { recheckPreconditions } from './recheck.ts';

/** Repairs or replaces one failed etcd member while the others are healthy. */
export function EtcdRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(input, {
    runbook: etcdRecovery,
    observe: observeAndDecide,
    memory,
    pace: () => paceOf(memory),
    procedure: (plan) => recoverMember(plan, memory),
  });
}

/** Allows time for the containers to stop. */
const moveData: StepOptions = { startToCloseTimeout: '7m' };
/** Covers the change and confirming it with every survivor. */
const changeMember: StepOptions = { startToCloseTimeout: '4m' };
/** Covers the transfer of a large database. */
const joinMember: StepOptions = { startToCloseTimeout: '20m', scheduleToCloseTimeout: '30m' };

/**
 * Masters get a revision one at a time. Each waits 30 s for its installer, up to a minute for connections on the etcd
 * ports to close, and then for etcd. Five masters take 15 minutes, and a promotion adds two more revisions.
 */
const rolloutMs = 20 * 60_000;
const settleMs = 40 * 60_000;

/** The steps in order. A plan contains only those that its fault and its platform need. */
export function recoverMember(plan: EtcdPlan, memory: Memory): Procedure<EtcdStepId> {
  const { cluster, target, pins: params } = plan;
  const { abortMeans } = recoveryOn(params);
  const approved = { cluster, pins: params };
  const change = { cluster, target, pins: params, memory };
  const toNewAddress = { ...approved, to: [params.target.newPeerUrl ?? ''] };
  const toOldAddress = { ...approved, to: params.target.member?.peerUrls ?? [] };
  const recheckBefore = (touches: Touches) => (step: StepContext) =>
    recheckPreconditions(step, { plan, memory, touches });

  return {
    ...snapshotSteps(plan),
    'pause-remediators': pauseRemediators(plan),

    quarantine: {
      recheck: recheckBefore('data'),
      async run(step) {
        // Recorded first, because an activity that fails partway also leaves the directory.
        step.keep('quarantine', quarantineNote(params));
        const { changed, sentence, directory } = await step.activities.quarantineEtcd(approved, moveData);
        step.keep('quarantine', quarantineNote(params, directory));
        return { changed, sentence };
      },
      async rollback(step) {
        step.keep('mark', markerNote(params));
        try {
          const result = await step.activities.restoreEtcd(approved, moveData);
          step.keep('quarantine', undefined);
          return result;
        } catch (error) {
          const { type, message } = describeFailure(error);
          // The data of a member that is no longer listed must never be restored.
          if (type === 'MemberRemoved') return dataStaysInQuarantine(params, message);
          throw error;
        }
      },
    },

    'renew-certificates': { run: (step) => step.activities.renewCertificates(approved) },

    'remove-member': {
      recheck: recheckBefore('member'),
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.removeMember(approved, changeMember), abortMeans),
    },

    // On kubeadm. On OpenShift, the operator adds the member.
    'add-member': {
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.addMember(approved, joinMember), abortMeans),
    },

    // Instead of a removal, if only the member's address has changed.
    'update-member': {
      recheck: recheckBefore('member'),
      run: (step) => step.activities.updateMember(toNewAddress, changeMember),
      async rollback(step) {
        const state = await readMemberState(step, memory, target);
        if (state === 'healthy') return newAddressStays(target);
        if (state !== 'bad') throw stepFailure(peerUrlNotRestored(target, state));
        return await step.activities.updateMember(toOldAddress, changeMember);
      },
      alsoChanges: { updateMember: toOldAddress },
    },

    // Disables the operator's quorum guard until it has created a revision.
    'override-lease': {
      // In the other cases, a removal or an address change has just run the recheck.
      ...((params.strategy === 'rewrite' || !params.target.member) && { recheck: recheckBefore('member') }),
      run: (step) => ensureNewRevision(step, change),
      alsoChanges: revisionChanges(approved),
      rollback: verifyQuorumGuardRestored,
      alwaysRollBack: true,
    },

    'await-rollout': {
      async run(step) {
        const { proofs } = await awaitGoal(step, change, { goal: 'rolled-out', timeoutMs: rolloutMs });
        return verifiedResult(proofs);
      },
    },

    'await-voter': {
      async run(step) {
        const note = archiveNote(params);
        if (note) step.keep('archive', note);
        const { proofs } = await awaitGoal(step, change, { goal: 'voter', timeoutMs: rolloutMs });
        return verifiedResult(proofs);
      },
    },

    verify: {
      async run(step) {
        const { soakMs } = step;
        const { proofs } = await awaitGoal(step, change, {
          goal: 'recovered',
          soakMs,
          timeoutMs: settleMs + soakMs,
        });
        return { ...verifiedResult(proofs), proofs };
      },
    },

    'resume-remediators': resumeRemediators(plan),
  };
}
