import assert from 'node:assert/strict';
import type { Difference } from '../../../domain/cluster/host/differences.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { difference } from './differences.ts';
import { type BreakableMaster, diagnoseOutage } from './outage.ts';

export type Break = (on: BreakableMaster) => unknown;

export const altered = (id: string, fields: Partial<Difference> = {}) =>
  difference(id, { change: 'changed', expected: [`- --${id}=2`], ...fields });

export const withDifferences =
  (fault: Break, ...items: Difference[]): Break =>
  (on) => {
    fault(on);
    on.master.differences = known({ items }, 'read-settings.sh');
  };

export function causeOf(fault: Break, ...items: Difference[]) {
  const causes = diagnoseOutage(withDifferences(fault, ...items)).filter(
    (one) => isCause(one) && one.severity !== 'info',
  );
  assert.equal(causes.length, 1);
  const [cause] = causes;
  return {
    ...cause!,
    blamed: cause!.differences?.blamed.map(({ id }) => id).join(),
    isCertain: cause!.differences?.isCertain,
  };
}
