import type { Outcome, RunState } from '../../domain/run/run.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export function runExitCode(state: RunState): ExitCode {
  if (state.outcome) return outcomeExitCode(state.outcome);
  return waitsForPerson(state) ? exitCodes.waiting : exitCodes.done;
}

export function waitsForPerson({ phase, paused }: RunState): boolean {
  // An assumed pause clears by itself.
  return phase === 'waiting-for-approval' || phase === 'blocked' || (paused !== undefined && !paused.assumed);
}

export function outcomeExitCode({ status, owed }: Outcome): ExitCode {
  switch (status) {
    case 'healed':
      // For scripts, a recovery that requires follow-up is not a success.
      return owed === undefined ? exitCodes.done : exitCodes.findings;
    case 'resolved':
    case 'dry-run':
      return exitCodes.done;
    case 'owed':
      return exitCodes.findings;
    case 'refused':
      return exitCodes.refused;
    case 'rejected':
    case 'aborted':
    case 'superseded':
      return exitCodes.usage;
    case 'terminated':
      return exitCodes.error;
    case 'expired':
      return exitCodes.timedOut;
  }
}
