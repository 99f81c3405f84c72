import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';
import { isCancellation, log, patched, workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { severityOf, unhealthySince } from '../../domain/diagnosis/since.ts';
import { type CheckSummary, summarizeCheck } from '../../domain/incidents/check-summary.ts';
import type { HealthCheckInput, HealthCheckResult } from '../messages.ts';
import { incidentReports, labelled } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';

type Source = CheckSummary['source'];

const scheduledBy = defineSearchAttributeKey('TemporalScheduledById', SearchAttributeType.KEYWORD);

/**
 * Sends the result to the cluster's `Incident` workflow, and backdates `result.since` to when that workflow first saw
 * the problem. A scheduled check skips this if neither it nor the previous check had anything to report.
 */
export async function reportToIncident(request: HealthCheckInput, result: HealthCheckResult): Promise<void> {
  const source = sourceOf(request);
  if (!source || !mayHaveNews(request, result, source) || !patched('report-to-incident')) return;
  const { cluster } = request;
  const { runStartTime, taskQueue } = workflowInfo();
  // If the report fails, the next check repeats it.
  result.incident = true;
  try {
    const check = summarizeCheck(result, runStartTime.toISOString(), source);
    const incident = await incidentReports.reportCheck.executeWithOptions(labelled('Report the findings'), [
      { cluster, check, taskQueue },
    ]);
    if (!incident) delete result.incident;
    await backdate(result, source, incident?.since);
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.warn(`Could not report the findings of ${cluster}: ${describeFailure(error).message}`, { cluster });
  }
}

function mayHaveNews({ calledBy }: HealthCheckInput, result: HealthCheckResult, source: Source): boolean {
  if (severityOf(result) === 'critical' || calledBy !== undefined || source === 'recheck') return true;
  if (result.recovery) return true;
  return isFirst(source) || fieldsOf(workflowInfo().lastResult)?.incident === true;
}

function isFirst(source: Source): boolean {
  return source === 'schedule' && workflowInfo().lastResult === undefined;
}

/** Undefined for `cpr diagnose`, whose user reads the result. */
function sourceOf({ propose, forIncident }: HealthCheckInput): Source | undefined {
  if (forIncident) return 'recheck';
  if (!propose) return undefined;
  return workflowInfo().typedSearchAttributes.get(scheduledBy) === undefined ? 'trigger' : 'schedule';
}

/** Moves `since` back to when any check first found the problem. */
async function backdate(result: HealthCheckResult, source: Source, incidentSince?: string): Promise<void> {
  const severity = severityOf(result);
  // If `since` was carried over from the previous check, it already accounts for the incident and must not change.
  const isNew = (result.since ?? result.at) === result.at;
  if (severity === 'critical' && isNew) keepEarliest(result, incidentSince);
  if (isFirst(source) && severity !== 'healthy') keepEarliest(result, await sinceRequestedCheck(result));
}

/** A new schedule has no previous result, but an alert or a user may have found the problem earlier. */
async function sinceRequestedCheck(result: HealthCheckResult): Promise<string | undefined> {
  const label = labelled('Read the previous check');
  const before = await incidentReports.readRequestedCheck.executeWithOptions(label, [
    { cluster: result.cluster },
  ]);
  return before && unhealthySince(result, before);
}

function keepEarliest(result: HealthCheckResult, since: string | undefined): void {
  if (since !== undefined && since < (result.since ?? result.at)) result.since = since;
}
