import type { RunState } from '../../../domain/run/run.ts';
import { runbookNamed } from '../../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { Context } from '../../context.ts';
import type { DiscoveredCluster } from '../../rescue/session.ts';
import type { RescueState } from '../../rescue/state.ts';
import { isText } from '../../terminal/output.ts';
import type { Advice } from './advice.ts';
import type { RescueOptions } from './options.ts';

/** One invocation of `cpr rescue`. */
export interface Rescue {
  context: Context;
  cluster: DiscoveredCluster;
  state: RescueState;
  advice: Advice;
  /** `digest` and `resolve` are removed when they have been used. */
  options: RescueOptions;
  /** The latest diagnosis. It is cleared when a repair may have changed the cluster. */
  diagnosis?: HealthCheckResult | undefined;
  /** The last state of each run that was followed. */
  runs: { state: RunState; reportFile?: string }[];
  /** The `fault` of each repair that was started. A runbook can run again for another fault. */
  attempted: Set<string>;
  /** Warnings about follow-up work that stops when the command exits, such as a watchdog. */
  unattended: string[];
}

/** Prints a section of the text output. */
export function show({ context, advice }: Rescue, text: string): void {
  if (isText(context)) context.io.out(`${advice.inText(text)}\n\n`);
}

/** Returns whether the fault cleared between the diagnosis and the last run's own inspection. */
export function hasFaultEnded({ attempted, runs }: Rescue): boolean {
  const { runbook = '', outcome } = runs.at(-1)?.state ?? {};
  const isDiagnosed = attempted.size > 0;
  return (
    isDiagnosed && outcome?.status === 'refused' && outcome.reason === runbookNamed(runbook)?.healthyRefusal
  );
}
