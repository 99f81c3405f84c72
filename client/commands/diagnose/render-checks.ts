import type { Check } from '../../../domain/diagnosis/checks.ts';
import { cutMiddle } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { labeled } from '../../render/labeled.ts';
import type { View } from '../../render/view.ts';

/** Counts the checks that passed, and names the others. With `wide`, names all of them. */
export function renderChecks({ checks = [], verdict }: HealthCheckResult, { style, wide }: View): string {
  if (checks.length === 0) return '';
  const withStatus = (wanted: Check['status']) => checks.filter(({ status }) => status === wanted);
  const [passed, failed, unknown] = [withStatus('pass'), withStatus('fail'), withStatus('unknown')];
  // If there is a fault, it is usually why checks are unknown.
  const byReason = Map.groupBy(unknown, ({ reason = '' }) =>
    verdict === 'unhealthy' && !wide ? '' : ` (${cutMiddle(reason, 120)})`,
  );
  const sentences = [
    `${passed.length} of ${checks.length} passed${wide && passed.length > 0 ? `: ${namesOf(passed)}` : ''}.`,
    ...(failed.length > 0 ? [`Failed: ${namesOf(failed)}.`] : []),
    ...[...byReason].map(([reason, same]) => `Unknown${reason}: ${namesOf(same)}.`),
  ];
  return labeled('Checks', sentences.join(' '), style);
}

function namesOf(checks: Check[]): string {
  return checks.map(({ name }) => name).join(', ');
}
