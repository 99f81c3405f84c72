import { renderReport } from '../../domain/pages/report.ts';
import type { RunState } from '../../domain/run/run.ts';
import { isFailure } from '../failure.ts';
import type { Gateway, RunRef } from '../gateway.ts';

/** The state of an open run. If no worker responds, returns the progress that the run has stored, with `storedAt`. */
export async function currentState(gateway: Gateway, run: RunRef): Promise<RunState> {
  const stored = async () => await gateway.storedState(run).catch(() => undefined);
  // A query would wait for its timeout.
  const early = (await gateway.missingWorkers([])).workflows ? await stored() : undefined;
  try {
    return early ?? (await gateway.state(run));
  } catch (error) {
    const state = isFailure(error, 'NoWorker') ? await stored() : undefined;
    if (state) return state;
    throw error;
  }
}

export async function currentReport(
  gateway: Gateway,
  run: RunRef,
): Promise<{ state: RunState; report: string }> {
  const state = await currentState(gateway, run);
  return { state, report: state.storedAt === undefined ? await gateway.report(run) : renderReport(state) };
}
