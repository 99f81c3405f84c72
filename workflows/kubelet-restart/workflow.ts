import { anyValue } from '../../domain/approvals/input-pattern.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { runRefOf } from '../../domain/run/activities.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { type Hangs, hangsIn } from '../../domain/runbooks/kubelet-restart/observation.ts';
import type { KubeletRestartPlan } from '../../domain/runbooks/kubelet-restart/parameters.ts';
import { kubeletRestart } from '../../domain/runbooks/kubelet-restart/runbook.ts';
import type { KubeletRestartStepId } from '../../domain/runbooks/kubelet-restart/steps.ts';
import { observeDetails, observeMasters } from '../engine/observe/observe-masters.ts';
import type { Observer } from '../engine/observe/observer.ts';
import { type Procedure, type StepContext, type StepOptions, waitsUpTo } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Restarts a kubelet or container runtime that is stopped or hung, after saving its diagnostics. */
export function KubeletRestart(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(input, {
    runbook: kubeletRestart,
    observe: examineNodes,
    memory,
    procedure: (plan) => restartKubelet(plan, () => memory.hangs?.[plan.target]),
  });
}

interface Memory {
  /** Detecting a hang takes two probes, ten seconds apart. With this, later observations need only one to confirm it. */
  hangs?: Hangs;
}

export function examineNodes(observer: Observer, memory: Memory): Promise<Verdict> {
  const { hangs = {} } = memory;
  const inspect = async ({ reads, request: { cluster, node } }: Observer) => {
    const details = await observeDetails(reads, kubeletRestart, { cluster, ...ifDefined({ node }), hangs });
    memory.hangs = hangsIn(details.closer);
    return details;
  };
  return observeMasters(kubeletRestart, inspect, { hung: Object.keys(hangs) })(observer);
}

/** Stopping a service that ignores signals and starting it again can take minutes. */
const restartService: StepOptions = { startToCloseTimeout: '4m' };

/** Time allowed for the Lease, Ready status and mirror pods to appear, before the soak time starts. */
const recoveryTimeMs = 4 * 60_000;

/** The steps in order. `lastHang` returns the hang that the latest observation found on the plan's node. */
export function restartKubelet(
  plan: KubeletRestartPlan,
  lastHang: () => string | undefined,
): Procedure<KubeletRestartStepId> {
  const { failedMasters, cannotReport, etcdWasUnhealthy, stall } = plan.pins;
  const onNode = runRefOf(plan);
  const restartInput = ({ attempt }: StepContext) => ({
    ...onNode,
    failedMasters,
    cannotReport,
    attempt,
    hang: lastHang(),
  });

  /** The node compares `hang` with its own processes. */
  const anyRestart = { ...onNode, failedMasters, cannotReport, hang: anyValue };
  return {
    'keep-traces': {
      run: (step) => step.activities.keepKubeletTraces(onNode),
      // Otherwise the directory would look like a leftover from a killed run.
      rollback: (step) => step.activities.concludeRun({ ...onNode, how: 'put back' }),
    },

    'restart-runtime': {
      run: (step) => step.activities.restartRuntime(restartInput(step), restartService),
      alsoChanges: { restartRuntime: anyRestart },
    },

    restart: {
      run: (step) => step.activities.restartStalledKubelet(restartInput(step), restartService),
      alsoChanges: { restartStalledKubelet: anyRestart },
    },

    verify: {
      run({ activities, soakMs }) {
        const timeoutMs = recoveryTimeMs + soakMs;
        return activities.proveKubeletServes(
          { ...onNode, etcdWasUnhealthy, cannotReport, stall, soakMs, timeoutMs },
          waitsUpTo(timeoutMs),
        );
      },
      // Responsive components are left alone, so a retry restarts only those that are hung again.
      retryFrom: { from: ['restart-runtime', 'restart'], after: ['NotYetHealthy'] },
    },
  };
}
