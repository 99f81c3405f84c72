import { type Check, type CheckState, good } from '../../../domain/check.ts';
import { liveLine } from '../../../lib/live-line.ts';
import type { Context } from '../../context.ts';
import { PAGE_WIDTH, plural, type Style, wrapKeepingCode } from '../../render/text.ts';
import { isText, printNote, styleOf } from '../../terminal/output.ts';

/** The checks for one cluster, or for a shared component. */
export interface Group {
  title: string;
  cluster?: string;
  checks: Check[];
}

const marks: Record<CheckState, string> = { good: '✓', warning: '!', wrong: '✗' };

const MAX_NAMED = 3;

const MAX_ALSO_NAMED = 5;

function renderGroup({ title, checks }: Group, style: Style): string {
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
  const command = named === undefined ? 'cpr doctor' : `cpr doctor ${named}`;
  if (wrong > 0) {
    const verdict = style.red(`Not ready: ${plural(wrong, 'check')} failed.`);
    return `${verdict} Fix the items marked ✗, then run\n\`${command}\` again.`;
  }
  if (warnings > 0) {
    const verdict = style.yellow(`Ready, with ${plural(warnings, 'warning')}.`);
    return `${verdict} Items marked ! are not urgent, but should be fixed.`;
  }
  return style.green('Ready.');
}

interface Screen {
  /** Shows which checks are pending. Entries later removed from `names` disappear from the line. */
  wait(names: Iterable<string>): void;
  show(group: Group): void;
  /** Reports progress where the pending checks cannot be shown: without a terminal. */
  count(total: number): void;
  close(): void;
}

/** Text output shows each group as soon as it completes; JSON and YAML are printed at the end. */
export function createScreen(context: Context): Screen {
  const line = liveLine(context.io, isText(context));
  const since = context.io.now();
  let waiting: Iterable<string> = [];
  let stop: (() => void) | undefined;
  const draw = () => {
    const seconds = Math.round((context.io.now() - since) / 1000);
    const names = [...waiting];
    const what = names.length > MAX_NAMED ? `${names.length} more clusters` : names.join(', ');
    return `… checking ${what}, ${seconds} s`;
  };
  return {
    wait(names) {
      stop?.();
      waiting = names;
      stop = line.redraw(draw);
    },
    show(group) {
      if (!isText(context)) return;
      stop?.();
      context.io.out(`${renderGroup(group, styleOf(context))}\n\n`);
      stop = [...waiting].length > 0 ? line.redraw(draw) : undefined;
    },
    count(total) {
      const done = total - [...waiting].length;
      if (!context.io.live && done < total && done % Math.max(50, Math.ceil(total / 10)) === 0)
        printNote(context, `… checked ${done} of ${total} clusters`);
    },
    close: () => stop?.(),
  };
}

/** Lists each kind of problem once, with the details of the first cluster that has it. Failures come last. */
export function summarizeFleet(groups: readonly Group[]): Group {
  const clusters = groups
    .filter(({ cluster }) => cluster !== undefined)
    .toSorted((one, other) => one.title.localeCompare(other.title));
  const problems = clusters.flatMap(({ title, checks }) =>
    checks.filter(({ state }) => state !== 'good').map((check) => ({ cluster: title, check })),
  );
  const passed = clusters.length - new Set(problems.map(({ cluster }) => cluster)).size;
  // Group by the part of the name before the slash. In a name such as `master/cp-a`, the rest differs between
  // clusters.
  const kinds = [
    ...Map.groupBy(problems, ({ check }) => `${check.state} ${check.name.split('/')[0]}`).values(),
  ];
  const checks = kinds
    .map((same) => describe(same[0]!.check, [...new Set(same.map(({ cluster }) => cluster))]))
    .toSorted((one, other) => Number(one.state === 'wrong') - Number(other.state === 'wrong'));
  return {
    title: `${clusters.length} clusters (\`cpr doctor -o wide\` lists every check)`,
    checks:
      passed === 0 ? checks : [good('clusters', `${plural(passed, 'cluster')} passed all checks`), ...checks],
  };
}

function describe(check: Check, [first, ...others]: string[]): Check {
  const more = others.length > MAX_ALSO_NAMED ? ` and ${others.length - MAX_ALSO_NAMED} more` : '';
  const also = others.length === 0 ? '' : ` (also on ${others.slice(0, MAX_ALSO_NAMED).join(', ')}${more})`;
  return { ...check, sentence: `${first}: ${check.sentence}${also}` };
}
