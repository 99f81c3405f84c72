import type { Verdict } from '../../domain/run/verdict.ts';
import type { RebuildPlan } from '../../domain/runbooks/control-plane-rebuild/parameters.ts';
import { controlPlaneRebuild } from '../../domain/runbooks/control-plane-rebuild/runbook.ts';
import { abortMeans, type RebuildStepId } from '../../domain/runbooks/control-plane-rebuild/steps.ts';
import { type Observer, readSettings } from '../engine/observe/observer.ts';
import { type Procedure, upTo, waitsUpTo } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Turns a blank machine into the control plane, from a backup. Started by `cpr rescue --from`. */
export function ControlPlaneRebuild(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, { runbook: controlPlaneRebuild, observe: observeMachine, procedure: rebuild });
}

/** The steps in order. */
export function rebuild({ cluster, pins: params }: RebuildPlan): Procedure<RebuildStepId> {
  const approved = { cluster, pins: params };
  return {
    'restore-data': {
      run: (step) => step.activities.restoreBackupData(approved, upTo(250)),
      rollback: (step) => step.activities.deleteRestoredData(approved),
    },

    'restore-files': {
      run: (step) => step.activities.restoreBackupFiles(approved, upTo(5)),
      rollback: (step) => step.activities.removeInstalledFiles(approved),
    },

    renew: { run: (step) => step.activities.renewRestoredCertificates(approved, upTo(5)) },

    start: {
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.startRebuiltMaster(approved, upTo(10)), abortMeans),
    },

    verify: {
      run: ({ activities, soakMs }) =>
        activities.verifyNewMaster({ ...approved, others: [], soakMs }, waitsUpTo(soakMs, 12)),
    },
  };
}

export async function observeMachine(observer: Observer): Promise<Verdict> {
  const { request, runId, reads } = observer;
  const { cluster } = request;
  // The machine may have to pull images.
  const options = { note: 'Inspect the machine', startToCloseTimeout: '8m' } as const;
  const [settings, observation] = await Promise.all([
    readSettings(observer),
    reads.inspectRebuild({ cluster }, options),
  ]);
  observer.record(settings);
  const { policy, scripts } = settings;
  return await observer.decide(controlPlaneRebuild, {
    observation,
    request,
    policy,
    runId,
    scripts,
    now: observer.now(),
  });
}
