import type { RecoveryHistory } from '../../activities/contract.ts';
import type { Choice } from '../../domain/choose-runbook.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { safe } from '../../domain/pages/markdown.ts';
import { dampedBecause, dampedBeforePlan, proposalRunId } from '../../domain/run/damping.ts';
import { type RecoveryRequest, recoveryWorkflowId } from '../../domain/run/run.ts';
import type { HealthCheckInput, HealthCheckResult } from '../messages.ts';
import { lookCloser } from '../run/look/look-closer.ts';
import { decisionOf, handsOn, labelled } from '../temporal/activities.ts';
import { startBeside } from '../temporal/start-beside.ts';

export type Proposal = Pick<HealthCheckResult, 'recovery' | 'notProposed'>;

export interface Looks {
  observation: Observation;
  etcd?: EtcdObservation;
}

/** Starts the recovery, or returns why not. A recovery that would be refused is not started. */
export async function proposeRecovery(
  looks: Looks,
  choice: Choice,
  history: RecoveryHistory,
  { propose, calledBy }: HealthCheckInput,
): Promise<Proposal> {
  const { cluster } = looks.observation;
  const workflowId = recoveryWorkflowId(cluster);
  const { open } = history;
  if (open) {
    const sentence = `${open.runbook} has been open since ${open.startedAt}.`;
    return { recovery: { workflowId, started: false, sentence } };
  }
  const { node } = choice;
  const request: RecoveryRequest =
    calledBy === undefined
      ? { cluster, requester: 'health-check', origin: 'health-check' }
      : { cluster, requester: calledBy, origin: 'trigger' };
  if (node !== undefined) request.node = node;
  const why = await reasonNotToPropose(looks, request, choice, history);
  if (why !== undefined) return { notProposed: why };
  return propose ? await start(workflowId, request, choice) : {};
}

/**
 * Runs the same decision as the recovery. A recently declined plan (same digest) is not proposed again. If the recovery
 * would wait, a scheduled check leaves it to the next check; a trigger may not fire again, so it starts the recovery.
 */
async function reasonNotToPropose(
  { observation, etcd }: Looks,
  request: RecoveryRequest,
  { runbook }: Choice,
  { closed, leaseWatched }: RecoveryHistory,
): Promise<string | undefined> {
  const { cluster } = request;
  const read = await handsOn(cluster).observe.readPolicy.executeWithOptions(
    { ...labelled('Read the policy'), scheduleToCloseTimeout: '60s' },
    [{ cluster }],
  );
  const { policy } = read;
  const now = new Date().toISOString();
  const { scripts } = read;
  const closer = await lookCloser(runbook, request, { scheduleToCloseTimeout: '60s' });
  const asked = { observation, ...closer, request, policy, runId: proposalRunId, scripts, now };
  const more = { ...(etcd === undefined ? {} : { etcd }), etcdPolicy: read.etcd, leaseWatched };
  const question = runbook.question?.(asked, more) ?? asked;
  const verdict = await decisionOf(runbook, labelled(`Evaluate ${runbook.name}`), question);
  const isCalledFor = request.origin === 'trigger';
  if (verdict.kind === 'wait' && !isCalledFor)
    return `${verdict.because} A recovery started now would wait for this automatically.`;
  if (verdict.kind === 'refuse') return verdict.because;
  if (policy.approvals === 'none')
    return `No approval mode is configured for ${cluster}: "approvals" is not set in the inventory.`;
  return verdict.kind === 'wait'
    ? dampedBeforePlan(closed, runbook.name, policy, now)
    : dampedBecause(closed, { runbook: runbook.name, digest: verdict.digest }, policy, now);
}

async function start(workflowId: string, request: RecoveryRequest, choice: Choice): Promise<Proposal> {
  const { runbook, finding } = choice;
  const { name } = runbook;
  const { cluster, node = runbook.oneAfterAnother ? cluster : 'the affected node', requester } = request;
  const called = request.origin === 'trigger' ? `, triggered by ${safe(requester, 200)}` : '';
  const run = await startBeside(name, workflowId, request, [
    `${name} ${cluster}: ${node}`,
    `Proposed by the health check${called}. ${finding.sentence}\n\nSee Current Details for the required action.`,
  ]);
  const started = run !== undefined;
  const sentence = started
    ? `Started ${name} for ${node}. Nothing is changed until its plan is approved.`
    : 'Another recovery was started at the same time.';
  return { recovery: { workflowId, started, sentence } };
}
