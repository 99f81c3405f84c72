import type { RecoveryHistory } from '../../activities/engine/temporal/recovery-history.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { safe } from '../../domain/pages/markdown.ts';
import { dampingReason, dampingReasonBeforePlan, proposalRunId } from '../../domain/run/policy/damping.ts';
import { type RecoveryRequest, recoveryWorkflowId } from '../../domain/run/run.ts';
import { customReads } from '../../domain/run/scripted/observation.ts';
import type { CustomChoice } from '../../domain/run/scripted/proposals.ts';
import { isCustom, scriptedRunbook } from '../../domain/run/scripted/runbook.ts';
import type { Choice } from '../../domain/runbooks/choose-runbook.ts';
import { observeDetails } from '../engine/observe/observe-masters.ts';
import { readsOf } from '../engine/observe/observe-run.ts';
import type { HealthCheckInput, HealthCheckResult } from '../messages.ts';
import { decisionOf, labelled, readPolicyOf } from '../temporal/activities.ts';
import { startDetached } from '../temporal/start-detached.ts';

export type Proposal = Pick<HealthCheckResult, 'recovery' | 'notProposed'>;

export interface Observations {
  observation: Observation;
  etcd?: EtcdObservation;
}

/** A runbook to propose. `because` is the finding or the alert. */
interface Candidate extends Pick<Choice, 'runbook' | 'node'> {
  because: string;
  isWarning?: boolean;
}

/** Proposes the first of these custom runbooks that would make a plan. */
export async function proposeCustom(
  choices: CustomChoice[],
  history: RecoveryHistory,
  request: HealthCheckInput,
): Promise<Proposal> {
  const { cluster } = request;
  if (history.open) {
    const open = choices.find(({ name }) => name === history.open?.runbook);
    return withCustom(alreadyOpen(cluster, history.open), open);
  }
  // The observation of a health check leaves out what a diagnosis does not need.
  const observation = await readsOf(cluster).observeControlPlane(
    { cluster, ...customReads },
    { note: `Observe ${cluster} for custom runbooks`, scheduleToCloseTimeout: '60s' },
  );
  const reasons: string[] = [];
  for (const choice of choices) {
    const candidate = { ...choice, runbook: scriptedRunbook(choice.name) };
    const proposal = await proposeRecovery({ observation }, candidate, history, request);
    if (proposal.notProposed === undefined)
      return withCustom(proposal, proposal.recovery?.started ? choice : undefined);
    reasons.push(`${choice.name} was not proposed: ${proposal.notProposed}`);
  }
  return { notProposed: reasons.join(' ') };
}

function withCustom(proposal: Proposal, choice: CustomChoice | undefined): Proposal {
  if (!choice || !proposal.recovery) return proposal;
  return { recovery: { ...proposal.recovery, custom: { runbook: choice.name, findings: choice.findings } } };
}

function alreadyOpen(
  cluster: string,
  { runbook, startedAt }: NonNullable<RecoveryHistory['open']>,
): Proposal {
  const sentence = `${runbook} has been open since ${startedAt}.`;
  return { recovery: { workflowId: recoveryWorkflowId(cluster), started: false, sentence } };
}

/** Starts the recovery, or returns why not. A recovery that would be refused is not started. */
export async function proposeRecovery(
  observations: Observations,
  choice: Candidate,
  history: RecoveryHistory,
  { propose, calledBy }: HealthCheckInput,
): Promise<Proposal> {
  const { cluster } = observations.observation;
  const workflowId = recoveryWorkflowId(cluster);
  if (history.open) return alreadyOpen(cluster, history.open);
  const { node } = choice;
  const request: RecoveryRequest =
    calledBy === undefined
      ? { cluster, requester: 'health-check', origin: 'health-check' }
      : { cluster, requester: calledBy, origin: 'trigger' };
  if (node !== undefined) request.node = node;
  if (choice.isWarning) request.warning = choice.because;
  const why = await reasonNotToPropose(observations, request, choice, history);
  if (why !== undefined) return { notProposed: why };
  return propose ? await start(workflowId, request, choice) : {};
}

/**
 * Runs the same decision as the recovery. A recently declined plan (same digest) is not proposed again. If the recovery
 * would wait, a scheduled check leaves it to the next check; a trigger may not fire again, so it starts the recovery.
 */
async function reasonNotToPropose(
  { observation, etcd }: Observations,
  request: RecoveryRequest,
  { runbook }: Candidate,
  { closed, leaseWatched }: RecoveryHistory,
): Promise<string | undefined> {
  const { cluster } = request;
  const read = await readPolicyOf(cluster, { scheduleToCloseTimeout: '60s' });
  const { policy, scripts } = read;
  const now = new Date().toISOString();
  const details = await observeDetails(readsOf(cluster), runbook, request, { scheduleToCloseTimeout: '60s' });
  const baseInput = { observation, ...details, request, policy, runId: proposalRunId, scripts, now };
  const more = { ...ifDefined({ etcd }), etcdPolicy: read.etcd, leaseWatched };
  const input = runbook.proposal?.healthCheckInput?.(baseInput, more) ?? baseInput;
  // The registry does not know each runbook's input type, which `defineRunbook` has checked.
  const verdict = await decisionOf(runbook, labelled(`Evaluate ${runbook.name}`), input as never);
  const isTriggered = request.origin === 'trigger';
  if (verdict.kind === 'wait' && !isTriggered)
    return `${verdict.because} A recovery started now would wait for this automatically.`;
  if (verdict.kind === 'refuse') return verdict.because;
  if (policy.approvals === 'none')
    return `No approval mode is configured for ${cluster}: "approvals" is not set in the inventory.`;
  return verdict.kind === 'wait'
    ? dampingReasonBeforePlan(closed, runbook.name, policy, now)
    : dampingReason(closed, { runbook: runbook.name, digest: verdict.digest }, policy, now);
}

async function start(workflowId: string, request: RecoveryRequest, choice: Candidate): Promise<Proposal> {
  const { runbook, because } = choice;
  const { name } = runbook;
  const {
    cluster,
    node = runbook.scope === 'cluster' || isCustom(runbook) ? cluster : 'the affected node',
    requester,
  } = request;
  const triggeredBy = request.origin === 'trigger' ? `, triggered by ${safe(requester, 200)}` : '';
  const run = await startDetached(name, workflowId, request, [
    `${name} ${cluster}: ${node}`,
    `Proposed by the health check${triggeredBy}. ${because}\n\nSee Current Details for the required action.`,
  ]);
  const started = run !== undefined;
  const sentence = started
    ? `Started ${name} for ${node}. Nothing is changed until its plan is approved.`
    : 'Another recovery was started at the same time.';
  return { recovery: { workflowId, started, sentence } };
}
