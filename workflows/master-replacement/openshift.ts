import { ActivityFailure } from '@temporalio/common';
import { anyValue } from '../../domain/approvals/input-pattern.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { verifiedResult } from '../../domain/run/activities.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { NamedNode } from '../../domain/runbooks/master-replacement/openshift/observation.ts';
import {
  entryOf,
  goalOf,
  type ProvisionInput,
  type ProvisionParameters,
} from '../../domain/runbooks/master-replacement/openshift/parameters.ts';
import {
  abortMeans,
  abortMeansWithSet,
  type ProvisionStepId,
} from '../../domain/runbooks/master-replacement/openshift/steps.ts';
import { abortable } from '../engine/execute/point-of-no-return.ts';
import {
  type Procedure,
  slowHeartbeats,
  type StepContext,
  type StepOptions,
  upTo,
  waitsUpTo,
} from '../engine/procedure.ts';
import { ensureNewRevision, revisionChanges, verifyQuorumGuardRestored } from '../steps/etcd-operator.ts';
import { pauseRemediators, resumeRemediators } from '../steps/remediators.ts';
import { snapshotSteps } from '../steps/snapshot.ts';
import { changeMember, recheck } from './observe.ts';

/** As in EtcdRecovery: one rollout before the promotion, and two after it. */
const settleMs = 60 * 60_000;

/** How long the provider may take before the step blocks. */
const deletionMs = 20 * 60_000;
const creationMs = 40 * 60_000;

/** A retry looks for the new Node again, because the user may have replaced a machine that did not work. */
const findNodeAgain = { from: ['await-new-node'] };

/**
 * The steps on OpenShift, in order. A person or the ControlPlaneMachineSet replaces the machine, and the operator adds
 * its member.
 */
export function awaitNewMachine(
  plan: Plan<'MasterReplacement', ProvisionParameters>,
): Procedure<ProvisionStepId> {
  const { cluster, target, pins: params } = plan;
  const approved = { cluster, pins: params };
  const afterAbort = params.machineSet ? abortMeansWithSet : abortMeans;
  /** Set by `await-new-node`, which cannot be skipped. */
  let node!: NamedNode;
  /** The name under which the inventory lists this master. */
  let recordedName = params.target.node;
  const isNewName = (name: unknown) =>
    typeof name === 'string' && !params.survivors.some((one) => one.node === name);

  return {
    ...snapshotSteps(plan),
    'pause-remediators': pauseRemediators(plan),

    'remove-dead-member': {
      recheck: ({ run }) => recheck(run, plan),
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.removeMember(approved, changeMember), afterAbort),
    },

    'delete-machine': {
      // After the deletion, the new Machine and its member could fail these checks, and nothing is left to prevent.
      async recheck({ run, reads }) {
        if (!(await reads.isOldMachineDeleted(approved))) await recheck(run, plan);
      },
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.deleteOldMachine(approved, changeMember), afterAbort),
    },

    'remove-etcd-hook': {
      // For the same reason there is no recheck. The activity itself checks the Node and every member list.
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.removeEtcdHook(approved, changeMember), afterAbort),
    },

    'await-deletion': {
      async run(step) {
        await waitForMachine(step, step.activities.awaitOldNodeGone, approved, deletionMs);
        return { changed: false, sentence: `The old Node ${target} is gone` };
      },
    },

    'delete-secrets': { run: (step) => step.activities.retireOldNode(approved) },

    'await-new-node': {
      async run(step) {
        node = await waitForMachine(step, step.activities.awaitNewNode, approved, creationMs);
        return {
          changed: false,
          sentence: `The new master is ${node.name} at ${node.internalIps.join(', ')}`,
        };
      },
    },

    'record-new-node': {
      async run(step) {
        const machine = { name: node.name, entry: entryOf({ ...approved, node }) };
        const replacement = { ...params, target: { node: recordedName }, machine };
        const { unsaved, ...result } = await step.activities.recordMaster({ cluster, pins: replacement });
        recordedName = node.name;
        step.keep('inventory', unsaved);
        return result;
      },
      // The activity checks the name and the address against the cluster's Nodes.
      alsoChanges: {
        recordMaster: {
          cluster,
          pins: { ...params, target: { node: isNewName }, machine: { name: isNewName, entry: anyValue } },
        },
      },
    },

    'unblock-operator': {
      async run(step) {
        const { needsRevision, ...result } = await step.activities.prepareNewMember(
          { ...approved, node },
          upTo(8),
        );
        if (!needsRevision) return result;
        const goal = {
          ...goalOf({ ...approved, node }),
          runId: params.runId,
          cause: 'not-rejoined' as const,
        };
        return await ensureNewRevision(step, { cluster, target: node.name, pins: goal, memory: {} });
      },
      alsoChanges: {
        prepareNewMember: { ...approved, node: (value) => isNewName(fieldsOf(value)?.['name']) },
        ...revisionChanges(approved),
      },
      rollback: verifyQuorumGuardRestored,
      alwaysRollBack: true,
      retryFrom: findNodeAgain,
    },

    'verify-new-member': {
      async run({ run, activities, soakMs }) {
        const input = { ...approved, node, soakMs, timeoutMs: settleMs + soakMs };
        const { proofs } = await abortable(run, () =>
          activities.verifyNewMember(input, waitsUpTo(input.timeoutMs, 2)),
        );
        return { ...verifiedResult(proofs), proofs };
      },
      retryFrom: findNodeAgain,
    },

    'verify-operators': {
      async run({ run, activities, soakMs }) {
        const input = { cluster, node: node.name, soakMs, timeoutMs: settleMs + soakMs };
        const { proofs } = await abortable(run, () =>
          activities.verifyPlatform(input, waitsUpTo(input.timeoutMs, 2)),
        );
        // Without `proofs`, so that the outcome keeps the evidence about etcd.
        return verifiedResult(proofs);
      },
    },

    'resume-remediators': resumeRemediators(plan),
  };
}

/** A wait for the ControlPlaneMachineSet has a time limit, because nobody is expected to watch it. */
function waitForMachine<T>(
  step: StepContext,
  wait: (input: ProvisionInput & { timeoutMs?: number }, options: StepOptions) => Promise<T>,
  approved: ProvisionInput,
  timeoutMs: number,
): Promise<T> {
  return approved.pins.machineSet
    ? abortable(step.run, () => wait({ ...approved, timeoutMs }, waitsUpTo(timeoutMs, 2)))
    : waitForPerson(step, (options) => wait(approved, options));
}

/** Waits for up to a year. Each activity heartbeats, so neither the wait nor a worker's restart adds to the history. */
function waitForPerson<T>({ run }: StepContext, wait: (options: StepOptions) => Promise<T>): Promise<T> {
  const retry = { maximumInterval: '15s', maximumAttempts: Infinity } as const;
  return abortable(run, async () => {
    try {
      return await wait({ startToCloseTimeout: '60m', scheduleToCloseTimeout: '60m', retry });
    } catch (error) {
      if (!(error instanceof ActivityFailure && error.retryState === 'TIMEOUT')) throw error;
      return await wait({ ...upTo(365 * 24 * 60), ...slowHeartbeats, retry });
    }
  });
}
