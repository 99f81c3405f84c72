import { metricMeter } from '@temporalio/workflow';
import type { OutcomeStatus, Phase, RunState } from '../../domain/run/run.ts';
import type { HealthCheckResult } from '../messages.ts';

/**
 * Prometheus metrics. The SDK records nothing during replay and each event is counted by one worker, so sums across
 * workers are accurate. Metrics are not part of the history.
 */
export const workflowMetrics = {
  cpr_run_phase_duration_seconds: 'Time that runs spent in each phase',
  cpr_runs_ended_total: 'Runs that have ended',
  cpr_health_checks_total: 'Health checks, by result',
  cpr_health_check_api_calls_total: 'Calls to API servers',
  cpr_health_check_read_bytes_total: 'Bytes read from API servers',
  cpr_health_check_duration_seconds: 'Health check duration',
};

export interface EnteredPhase {
  phase: Phase;
  /** Workflow time in milliseconds. */
  at: number;
}

/** A record, so that the compiler catches a missing outcome. */
const outcomes: Record<Exclude<OutcomeStatus, 'terminated'>, true> = {
  healed: true,
  owed: true,
  refused: true,
  rejected: true,
  expired: true,
  resolved: true,
  aborted: true,
  superseded: true,
  'dry-run': true,
};

/** Called when a run enters a phase. `left` is the previous phase. */
export function countPhase(state: RunState, left: EnteredPhase | undefined): EnteredPhase {
  const { runbook, cluster, outcome: ended } = state;
  const entered = { phase: state.phase, at: Date.now() };
  if (left)
    histogram('cpr_run_phase_duration_seconds').record((entered.at - left.at) / 1000, {
      runbook,
      phase: left.phase,
    });
  const runs = counter('cpr_runs_ended_total');
  // Prometheus sees no increase in a series that starts at 1, and runs are rare, so each series is initialized to 0.
  for (const outcome of Object.keys(outcomes))
    runs.add(ended?.status === outcome ? 1 : 0, { runbook, cluster, outcome });
  return entered;
}

export function countHealthCheck({ cluster, findings, healthy, cost }: HealthCheckResult): void {
  const unreachable = findings.some(({ code }) => code === 'ApiUnreachable');
  const result = healthy ? 'healthy' : unreachable ? 'unreachable' : 'findings';
  counter('cpr_health_checks_total').add(1, { cluster, result });
  counter('cpr_health_check_api_calls_total').add(cost.apiCalls, { cluster });
  counter('cpr_health_check_read_bytes_total').add(cost.bytes, { cluster });
  histogram('cpr_health_check_duration_seconds').record(cost.milliseconds / 1000, {
    result,
  });
}

function counter(name: keyof typeof workflowMetrics) {
  return metricMeter.createCounter(name, undefined, workflowMetrics[name]);
}

function histogram(name: keyof typeof workflowMetrics) {
  return metricMeter.createHistogram(name, 'float', 's', workflowMetrics[name]);
}
