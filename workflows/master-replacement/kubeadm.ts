import type { Plan } from '../../domain/run/plan.ts';
import { abortMeans, type JoinStepId } from '../../domain/runbooks/master-replacement/kubeadm/steps.ts';
import {
  isGuarded,
  type JoinParameters,
  replacedMasterGuardId,
  type ReplacementPlan,
} from '../../domain/runbooks/master-replacement/parameters.ts';
import { type Procedure, type StepOptions, upTo, waitsUpTo } from '../engine/procedure.ts';
import { pauseRemediators, resumeRemediators } from '../steps/remediators.ts';
import { snapshotSteps } from '../steps/snapshot.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { changeMember, recheck } from './observe.ts';

/** After a worker crash, kubeadm may still be running on the node. Each attempt waits for it, so many are allowed. */
const kubeadmJoin: StepOptions = { ...upTo(20), retry: { maximumInterval: '5s', maximumAttempts: 40 } };

/** The steps on kubeadm, in order. The run itself joins a blank machine. */
export function joinMachine(plan: Plan<'MasterReplacement', JoinParameters>): Procedure<JoinStepId> {
  const { cluster, pins: params } = plan;
  const approved = { cluster, pins: params };

  return {
    ...snapshotSteps(plan),
    'pause-remediators': pauseRemediators(plan),

    'remove-master': {
      recheck: ({ run }) => recheck(run, plan),
      async run(step) {
        const result = await step.pastPointOfNoReturn(
          () => step.activities.removeMaster(approved, changeMember),
          abortMeans,
        );
        if (isGuarded(params)) await startGuard(plan);
        return result;
      },
      watchdogChanges: isGuarded(params) ? { fenceOldMachine: approved } : {},
    },

    'record-master': {
      async run(step) {
        const { unsaved, ...result } = await step.activities.recordMaster(approved);
        step.keep('inventory', unsaved);
        return result;
      },
    },

    'copy-files': {
      run: (step) => step.activities.copySharedFiles(approved),
      rollback: (step) => step.activities.removeInstalledFiles(approved),
      alwaysRollBack: true,
    },

    join: {
      run: (step) => step.activities.joinMaster(approved, kubeadmJoin),
      rollback: (step) => step.activities.rollBackJoin(approved, kubeadmJoin),
      alwaysRollBack: true,
    },

    'verify-join': {
      run({ activities, soakMs }) {
        const others = params.survivors.map(({ node }) => node);
        return activities.verifyNewMaster({ ...approved, others, soakMs }, waitsUpTo(soakMs, 12));
      },
    },

    'resume-remediators': resumeRemediators(plan),
  };
}

async function startGuard({ cluster, target, pins: params }: ReplacementPlan): Promise<void> {
  await startDetached(
    'ReplacedMasterGuard',
    replacedMasterGuardId(cluster, params.runId),
    { cluster, pins: params },
    [
      `Fence the old machine of ${target} if it returns`,
      `Watches ${params.old.entry.address}. Terminate this workflow once that machine is erased.`,
    ],
  );
}
