import { commonRefusals } from '../../domain/run/refusals.ts';
import { runbooks } from '../../domain/runbooks/index.ts';

/** Every reason for which a run does nothing. */
export const refusalReasons = [...new Set(runbooks.flatMap(({ refusals }) => Object.keys(refusals)))];

/** Those that only this runbook knows. */
export function ownRefusals(refusals: object): string[] {
  return Object.keys(refusals).filter((reason) => !Object.hasOwn(commonRefusals, reason));
}
