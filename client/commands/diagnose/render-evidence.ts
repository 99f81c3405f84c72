import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { Check } from '../../../domain/diagnosis/overview/checks.ts';
import { abridge, sizeOf } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { labeled, oneLine, PAGE_WIDTH, plural, type Style, wrap } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';

/** Counts the checks that passed, and names the others. With `wide`, names all of them. */
export function renderChecks({ checks = [], verdict }: HealthCheckResult, { style, wide }: View): string {
  if (checks.length === 0) return '';
  const withStatus = (wanted: Check['status']) => checks.filter(({ status }) => status === wanted);
  const [passed, failed, unknown] = [withStatus('pass'), withStatus('fail'), withStatus('unknown')];
  // If the cluster has a fault, that usually explains the unknown checks, so their reasons are omitted.
  const byReason = Map.groupBy(unknown, ({ reason = '' }) =>
    verdict === 'unhealthy' && !wide ? '' : ` (${abridge(reason, 160)})`,
  );
  const passedNames = wide && passed.length > 0 ? `: ${namesOf(passed)}` : '';
  const sentences = [
    `${passed.length} of ${checks.length} passed${passedNames}.`,
    ...(failed.length > 0 ? [`Failed: ${namesOf(failed)}.`] : []),
    ...[...byReason].map(([reason, same]) => `Unknown${reason}: ${namesOf(same)}.`),
  ];
  return labeled('Checks', sentences.join(' '), style);
}

function namesOf(checks: Check[]): string {
  return checks.map(({ name }) => name).join(', ');
}

export function renderEvidence({ at, cost, findings }: HealthCheckResult, { now, style }: View): string {
  const cut = cost.cutShort === undefined ? '' : ` The observation is incomplete: ${cost.cutShort}.`;
  // A must-gather or a simulated cluster involves no API calls.
  const apiUsage = cost.apiCalls === 0 ? '' : `: ${plural(cost.apiCalls, 'API call')}, ${sizeOf(cost.bytes)}`;
  return [
    style.dim(`Observed at ${formatTime(at, now)}${apiUsage}.${cut}`),
    ...findings.map((finding) => renderFinding(finding, style)),
  ].join('\n\n');
}

function renderFinding(
  { code, node, severity, sentence, evidence, ruledOut = [] }: Finding,
  style: Style,
): string {
  const where = node === undefined ? '' : ` on ${node}`;
  return [
    `${style.bold(`${code}${where}`)} (${severity})`,
    wrap(sentence, '  '),
    ...section(
      'Evidence',
      evidence.map(({ fact, source }) => `${fact} [${oneLine(source)}]`),
      style,
    ),
    ...section('Ruled out', ruledOut, style),
  ].join('\n');
}

function section(title: string, facts: readonly string[], style: Style): string[] {
  if (facts.length === 0) return [];
  return [style.dim(`  ${title}`), ...facts.map((fact) => wrap(fact, '    ', PAGE_WIDTH, '  - '))];
}
