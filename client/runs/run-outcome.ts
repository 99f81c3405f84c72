import type { Outcome, RunState } from '../../domain/run/run.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export function runExitCode(state: RunState): ExitCode {
  if (state.outcome) return outcomeExitCode(state.outcome);
  return waitsForPerson(state) ? exitCodes.waiting : exitCodes.done;
}

export function waitsForPerson({ phase, paused }: RunState): boolean {
  // A pause that is assumed because its state is unreadable clears without user action.
  return phase === 'waiting-for-approval' || phase === 'blocked' || (paused !== undefined && !paused.assumed);
}

const exitCodeOf: Record<Outcome['status'], ExitCode> = {
  healed: exitCodes.done,
  resolved: exitCodes.done,
  'dry-run': exitCodes.done,
  owed: exitCodes.findings,
  refused: exitCodes.refused,
  rejected: exitCodes.usage,
  aborted: exitCodes.usage,
  superseded: exitCodes.usage,
  terminated: exitCodes.error,
  expired: exitCodes.timedOut,
};

export function outcomeExitCode({ status, owed }: Outcome): ExitCode {
  // For scripts, a recovery that requires follow-up is not a success.
  return status === 'healed' && owed !== undefined ? exitCodes.findings : exitCodeOf[status];
}
