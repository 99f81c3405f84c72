import type { Check, CheckState } from '../../../domain/check.ts';
import { PAGE_WIDTH, plural, type Style, wrapKeepingCode } from '../../render/text.ts';

/** The checks for one cluster, or for a shared component. */
export interface Group {
  title: string;
  cluster?: string;
  checks: Check[];
}

const marks: Record<CheckState, string> = { good: '✓', warning: '!', wrong: '✗' };

export function renderGroup({ title, checks }: Group, style: Style): string {
  return [style.bold(title), ...checks.map((check) => renderCheck(check, style))].join('\n');
}

function renderCheck({ state, sentence, remedy }: Check, style: Style): string {
  const paint = { good: style.green, warning: style.yellow, wrong: style.red }[state];
  const text = wrapKeepingCode(sentence, '    ');
  const line = `  ${paint(marks[state])} ${text.trimStart()}`;
  if (remedy === undefined) return line;
  // Never wrap a command, so that it can be copied.
  return `${line}\n${wrapKeepingCode(remedy, '      ', PAGE_WIDTH, '      ', Infinity)}`;
}

/** The overall result, printed last so that it stays on screen. */
export function renderSummary(checks: readonly Check[], named: string | undefined, style: Style): string {
  const count = (state: CheckState) => checks.filter((check) => check.state === state).length;
  const [wrong, warnings] = [count('wrong'), count('warning')];
  const again = `\`cpr doctor${named === undefined ? '' : ` ${named}`}\``;
  if (wrong > 0)
    return `${style.red(`Not ready: ${plural(wrong, 'check')} failed.`)} Fix the items marked ✗, then run\n${again} again.`;
  if (warnings > 0)
    return `${style.yellow(`Ready, with ${plural(warnings, 'warning')}.`)} Items marked ! are not urgent, but should be fixed.`;
  return style.green('Ready.');
}
