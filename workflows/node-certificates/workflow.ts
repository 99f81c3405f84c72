import { someOf } from '../../domain/approvals/input-pattern.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { isWaiting } from '../../domain/runbooks/node-certificates/observation.ts';
import type { NodeCertificatePlan } from '../../domain/runbooks/node-certificates/parameters.ts';
import { nodeCertificates } from '../../domain/runbooks/node-certificates/runbook.ts';
import {
  abortMeans,
  approvedElsewhere,
  type CertificateStepId,
  describeApprovals,
  describeUnrecovered,
  workerConcurrency,
} from '../../domain/runbooks/node-certificates/steps.ts';
import { shortListOf } from '../../domain/text.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { type Procedure, type StepContext, stepFailure, type StepOptions } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Approves the CSRs that kubelets are waiting for, masters first, for example after the cluster was off for weeks. */
export function NodeCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: nodeCertificates,
    observe: observeMasters(nodeCertificates),
    procedure: approveCsrs,
  });
}

/** A killed cpr worker is detected within seconds, so this only covers the work: minutes per kubelet restart. */
const longWork: StepOptions = { startToCloseTimeout: '60m', scheduleToCloseTimeout: '3h' };

/** Allowed in addition to the soak time. A node becomes Ready within seconds of getting its client certificate. */
const readyTimeoutMs = 5 * 60_000;

/** What the steps have done so far. */
interface Progress {
  /** Counts the `approveNodes` calls: each restarts a kubelet at most once. */
  attempt: number;
  /** Nodes that received their certificates. */
  approved: Set<string>;
  /** Nodes that need manual attention, with the reason. */
  unrecovered: Map<string, string>;
}

interface Batches {
  nodes: readonly string[];
  size: number;
  atOnce: number;
}

/** The steps in order. */
export function approveCsrs(plan: NodeCertificatePlan): Procedure<CertificateStepId> {
  const {
    cluster,
    target,
    pins: { masters, workers, runId, scripts },
  } = plan;
  const progress: Progress = { attempt: 0, approved: new Set(), unrecovered: new Map() };

  return {
    masters: {
      run: (step) => approveInBatches(step, plan, progress, { nodes: masters, size: 1, atOnce: 1 }),
      alsoChanges: { approveNodes: { cluster, runId, scripts, nodes: someOf(masters), atOnce: 1 } },
    },

    workers: {
      run: (step) =>
        approveInBatches(step, plan, progress, { nodes: workers, size: 50, atOnce: workerConcurrency }),
      alsoChanges: {
        approveNodes: { cluster, runId, scripts, nodes: someOf(workers), atOnce: workerConcurrency },
      },
    },

    verify: {
      async run(step) {
        const { soakMs } = step;
        const nodes = [...progress.approved];
        const timeoutMs = readyTimeoutMs + soakMs;
        if (nodes.length > 0)
          return await step.activities.proveNodesServe({ cluster, nodes, soakMs, timeoutMs }, longWork);
        if (progress.unrecovered.size > 0)
          throw stepFailure(describeUnrecovered(progress.unrecovered), 'NotYetHealthy');
        // The steps may have been skipped.
        const waiting = await readWaitingNodes(step, cluster);
        const missed = [...masters, ...workers].filter((node) => waiting.has(node));
        if (missed.length > 0)
          throw stepFailure(`still waiting for certificates: ${shortListOf(missed)}`, 'NotYetHealthy');
        return approvedElsewhere(target);
      },
      retryFrom: { from: ['masters', 'workers'] },
    },
  };
}

/**
 * Approves CSRs for the nodes that are waiting now, then rechecks, since more may have started. Each node is tried
 * once, so the loop ends, and a failure on one does not block the rest. Pause and abort take effect between
 * activities, so each activity handles only a batch of nodes.
 */
async function approveInBatches(
  step: StepContext,
  { cluster, pins: { runId, scripts } }: NodeCertificatePlan,
  progress: Progress,
  { nodes: planned, size, atOnce }: Batches,
): Promise<ActivityResult> {
  const { approved, unrecovered } = progress;
  const tried = new Set<string>();
  let changed = false;
  for (const node of planned) unrecovered.delete(node);
  for (;;) {
    const waiting = await readWaitingNodes(step, cluster);
    const nodes = planned.filter((node) => waiting.has(node) && !tried.has(node)).slice(0, size);
    if (nodes.length === 0) break;
    // Recorded first: an activity that fails midway has approved some nodes, and those must be verified too.
    for (const node of nodes) {
      tried.add(node);
      approved.add(node);
    }
    const result = await step.pastPointOfNoReturn(() => {
      progress.attempt += 1;
      return step.activities.approveNodes(
        { cluster, runId, scripts, nodes, atOnce, attempt: progress.attempt },
        longWork,
      );
    }, abortMeans);
    changed ||= result.changed;
    for (const { node, because } of result.left) {
      approved.delete(node);
      unrecovered.set(node, because);
    }
  }
  step.keep('left', unrecovered.size === 0 ? undefined : describeUnrecovered(unrecovered));
  return { changed, sentence: describeApprovals([...tried], unrecovered) };
}

async function readWaitingNodes(step: StepContext, cluster: string): Promise<Set<string>> {
  const { nodes } = await step.recheckAfterPause(() =>
    step.activities.readAwaitedCertificates({ cluster }, { note: 'list waiting nodes' }),
  );
  if (!nodes.known) throw stepFailure(`could not determine which nodes are waiting: ${nodes.why}`);
  return new Set(nodes.value.filter(isWaiting).map(({ name }) => name));
}
