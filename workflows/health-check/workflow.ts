import { continueAsNew, isCancellation, patched, setHandler, sleep } from '@temporalio/workflow';
import type { RoutineCheck } from '../../activities/cluster/control-plane/routine-check.ts';
import type { RecoveryHistory } from '../../activities/engine/temporal/recovery-history.ts';
import { fieldsOf, textOf } from '../../domain/approvals/input.ts';
import { pausedBy } from '../../domain/approvals/pause.ts';
import { endedByTimeout, notInspected, type ObservationCost } from '../../domain/cluster/cost.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { known, type Reading, unknown, valueOf } from '../../domain/cluster/reading.ts';
import type { OpenWork } from '../../domain/diagnosis/definition.ts';
import { duringRun } from '../../domain/diagnosis/during-run.ts';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import { resultOf } from '../../domain/diagnosis/result.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { repairsOnlyWarnings } from '../../domain/incidents/check-summary.ts';
import { watchdogId } from '../../domain/overrides/override.ts';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import {
  chooseCustomRunbooks,
  type CustomChoice,
  type WithProposable,
} from '../../domain/run/scripted/proposals.ts';
import { type Choice, chooseRunbook } from '../../domain/runbooks/choose-runbook.ts';
import { readPause } from '../engine/execute/hold.ts';
import {
  calledAgainSignal,
  clusterQueue,
  type HealthCheckInput,
  type HealthCheckResult,
  pauseWorkflowId,
} from '../messages.ts';
import { decisions, labelled, observeBriefly, runHistory } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { countHealthCheck } from '../temporal/metrics.ts';
import { observeMembers, sightingToStore } from './observe-members.ts';
import { type Observations, type Proposal, proposeCustom, proposeRecovery } from './proposal.ts';
import { reportToIncident } from './report.ts';
import { isScheduled, isScheduledAndHealthy, markHealthy, mayRecord, sinceIn } from './scheduled.ts';

/** Alerts for one incident arrive close together, and one check covers them all. */
const debounceMs = 10_000;

/**
 * Checks a cluster once and returns the findings. With `propose`, starts the runbook for a finding, which then waits
 * for approval. Only one recovery runs at a time, because its workflow ID is the cluster's lock.
 */
export async function HealthCheck(input: HealthCheckInput): Promise<HealthCheckResult> {
  const request = readInput(input);
  const { cluster } = request;
  const triggers = listenForTriggers(request);
  const at = new Date().toISOString();
  const seen = await observeCluster(request);
  const routine = 'result' in seen ? seen : undefined;
  const result: HealthCheckResult = 'result' in seen ? seen.result : await check(request, seen, at);
  countHealthCheck(result);
  Object.assign(result, sinceIn(result));
  await reportToIncident(request, result);
  const pauseReading = routine?.pause ?? (await readPause(cluster));
  if (pauseReading.state !== 'off') result.paused = pausedBy(pauseReading, result.at);
  // Routine checks were introduced after the memo, so no older history contains one and they need no patch marker.
  if (isScheduledAndHealthy(result) && (routine ?? patched('healthy-memo'))) markHealthy(result);
  // Checked last so that no trigger is lost: Temporal does not close a run that has unprocessed messages.
  return triggers.again && !result.recovery ? recheckAfterDebounce(request, triggers) : result;
}

async function check(
  request: HealthCheckInput,
  observation: Observation | Failed,
  at: string,
): Promise<HealthCheckResult> {
  const { cluster, withinMs } = request;
  if ('failed' in observation)
    return {
      cluster,
      at,
      healthy: false,
      verdict: 'unhealthy',
      findings: [clusterUnreachable(cluster, observation.failed)],
      cost: notInspected,
    };

  const deadlineMs = Date.parse(at) + (withinMs ?? Infinity);
  const leftMs = deadlineMs - Date.now();
  const [history, etcd] = await Promise.all([readHistory(cluster), observeMembers(observation, leftMs)]);
  const open = history.known ? known(openWork(history.value), history.source) : history;
  const observations = { observation, ...ifDefined({ etcd }) };
  const findings = await decisions.diagnoseObservation.executeWithOptions(labelled('Diagnose'), [
    { ...observations, open },
  ]);
  const result: HealthCheckResult = {
    ...resultOf(observation, findings, etcd),
    ...sightingToStore(etcd),
    cost: etcd === undefined ? observation.cost : sumOf(observation.cost, etcd.cost),
  };
  if (Date.now() >= deadlineMs) result.cost = { ...result.cost, ...endedByTimeout };
  const { open: run } = valueOf(history) ?? {};
  if (run?.isChanging)
    Object.assign(result, { duringRun: run.runbook, findings: duringRun(result.findings, cluster) });
  return Object.assign(result, await tryPropose(observations, findings, history, request));
}

function sumOf(one: ObservationCost, other: ObservationCost): ObservationCost {
  return {
    ...(one.cutShort === undefined ? other : one),
    apiCalls: one.apiCalls + other.apiCalls,
    bytes: one.bytes + other.bytes,
    milliseconds: one.milliseconds + other.milliseconds,
  };
}

/** A failed proposal must not discard the findings. A built-in runbook has precedence over the custom ones. */
async function tryPropose(
  observations: Observations,
  findings: Finding[],
  history: Reading<RecoveryHistory>,
  request: HealthCheckInput,
): Promise<Proposal> {
  const choice = chooseRunbook(findings);
  const custom = customChoices(observations.observation, findings, request);
  if ((!choice && custom.length === 0) || request.findingsOnly) return {};
  if (!history.known)
    return { notProposed: `Could not determine whether a recovery is open: ${history.why}` };
  try {
    const builtIn = choice
      ? await proposeRecovery(observations, candidateOf(choice, findings), history.value, request)
      : {};
    if (builtIn.recovery || custom.length === 0) return builtIn;
    const proposal = await proposeCustom(custom, history.value, request);
    return proposal.recovery ? proposal : { ...proposal, ...builtIn };
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { message } = describeFailure(error);
    return { notProposed: `Could not determine whether a recovery can be proposed: ${message}` };
  }
}

function candidateOf(choice: Choice, findings: Finding[]) {
  const isWarning = repairsOnlyWarnings(choice.runbook.name, findings);
  return { ...choice, because: choice.finding.sentence, isWarning };
}

/** Only a check that may start a run considers them, because their conditions can run scripts on the masters. */
function customChoices(
  { proposable = [] }: Observation & WithProposable,
  findings: Finding[],
  { propose, alerts = [] }: HealthCheckInput,
): CustomChoice[] {
  return propose ? chooseCustomRunbooks(proposable, findings, alerts) : [];
}

function openWork({ open, leaseWatched }: RecoveryHistory): OpenWork {
  return { runs: open ? [open.runId] : [], leaseWatched };
}

async function readHistory(cluster: string): Promise<Reading<RecoveryHistory>> {
  const workflowId = recoveryWorkflowId(cluster);
  const source = `Temporal: runs of ${workflowId}`;
  try {
    const label = labelled('List earlier recoveries');
    return known(
      await runHistory.recoveryHistory.executeWithOptions(label, [
        { workflowId, watchdog: watchdogId(cluster) },
      ]),
      source,
    );
  } catch (error) {
    if (isCancellation(error)) throw error;
    return unknown(describeFailure(error).message, source);
  }
}

interface Failed {
  failed: string;
}

/** An unresponsive cluster is reported as a finding rather than waited for; the next check tries again. */
async function observeCluster({
  cluster,
  withinMs,
}: HealthCheckInput): Promise<Observation | RoutineCheck | Failed> {
  try {
    return await observeBriefly(cluster, `Observe ${cluster}`, {
      ...ifDefined({ withinMs }),
      ...(mayRecord(cluster) && { mayRecord: true }),
      ...(isScheduled(cluster) && { routine: { pause: pauseWorkflowId(cluster) } }),
    });
  } catch (error) {
    if (isCancellation(error)) throw error;
    return { failed: describeFailure(error).message };
  }
}

function clusterUnreachable(cluster: string, why: string): Finding {
  return {
    code: 'ApiUnreachable',
    severity: 'critical',
    sentence: `${cluster} could not be checked: ${why}`,
    evidence: [{ fact: why, source: `activity observeControlPlane on queue ${clusterQueue(cluster)}` }],
    remedy: { page: 'docs/findings.md#apiunreachable' },
  };
}

function readInput(input: unknown): HealthCheckInput {
  const { cluster, propose, calledBy, alerts, withinMs, forIncident, findingsOnly } = fieldsOf(input) ?? {};
  const by = textOf(calledBy).slice(0, 200);
  if (typeof cluster === 'string' && cluster.trim() !== '' && typeof propose === 'boolean')
    return {
      cluster,
      propose,
      ...(by === '' ? {} : { calledBy: by }),
      alerts: alertNames(alerts),
      ...(typeof withinMs === 'number' && withinMs > 0 && { withinMs }),
      ...(forIncident === true && { forIncident }),
      ...(findingsOnly === true && { findingsOnly }),
    };
  throw badRequest('Example input: {"cluster":"prod-eu-1","propose":false}');
}

/** Anyone who can reach Temporal can send these, so their number and length are limited. */
function alertNames(input: unknown): string[] {
  const names = Array.isArray(input) ? input.map((name) => textOf(name).slice(0, 200)) : [];
  return [...new Set(names)].slice(0, 200);
}

/** `again`: another trigger arrived after this check started, so the check may have missed its cause. */
interface Triggers {
  again: boolean;
  alerts: string[];
}

function listenForTriggers({ calledBy }: HealthCheckInput): Triggers {
  const triggers: Triggers = { again: false, alerts: [] };
  const receive = (alerts: unknown) => {
    triggers.again = true;
    triggers.alerts = alertNames([...triggers.alerts, ...alertNames(alerts)]);
  };
  if (calledBy !== undefined)
    setHandler(calledAgainSignal, receive, {
      description: 'Trigger this check again. Unless it starts a recovery, it rechecks the cluster.',
    });
  return triggers;
}

/** Continues as new, so that repeated triggers cannot fill the history. */
async function recheckAfterDebounce(input: HealthCheckInput, triggers: Triggers): Promise<never> {
  await sleep(debounceMs, { summary: 'Waiting for more alerts' });
  return continueAsNew<(input: HealthCheckInput) => Promise<unknown>>({ ...input, alerts: triggers.alerts });
}
