import { platformRefusals } from '../../domain/run/decide.ts';
import { commonRefusals } from '../../domain/run/refusals.ts';
import { runbooks } from '../../domain/runbooks/index.ts';

/** Every refusal reason of every runbook. */
export const refusalReasons = [
  ...new Set(
    [platformRefusals, ...runbooks.map(({ refusals }) => refusals)].flatMap((table) => Object.keys(table)),
  ),
];

/** The refusal reasons that are specific to one runbook. */
export function ownRefusals(refusals: object): string[] {
  return Object.keys(refusals).filter((reason) => !Object.hasOwn(commonRefusals, reason));
}
