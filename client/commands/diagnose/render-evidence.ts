import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { sizeOf } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { oneLine, PAGE_WIDTH, plural, type Style, wrap } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';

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
