import type { FileChange } from '../../../domain/cluster/host/changes.ts';
import type { Change, ChangeReport, WhatChanged } from '../../../domain/diagnosis/what-changed.ts';
import { cutMiddle, listOf, withPeriod } from '../../../domain/text.ts';
import { joinNonEmpty, labeled, PAGE_WIDTH, plural } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';

const SHORT_CHANGES = 3;
const SHORT_DIFF_LINES = 3;
/** The width that `labeled` leaves for a command, minus the diff sign and a space. */
const DIFF_WIDTH = PAGE_WIDTH - 15;

/** Without a record, changes are inferred from the times of files, so their absence is not certain. */
export const noChanges = 'No changed files or packages were found.';

/**
 * Shows the changes that are related to the fault, with the start of each diff. If none is related and `withClues` is
 * set, shows the latest changes that might matter. With `wide`, shows every change in full.
 */
export function renderChanges(
  { changes, recordErrors = [] }: ChangeReport,
  view: View,
  withClues = true,
): string {
  const notes = recordErrors.map(
    ({ node, error }) => `The configuration of ${node} could not be recorded: ${withPeriod(error)}`,
  );
  return joinNonEmpty([
    changes ? renderList(changes, view, withClues) : '',
    ...notes.map((note) => labeled('Note', note, view.style)),
  ]);
}

function renderList(changes: WhatChanged, view: View, withClues: boolean): string {
  const { items, masters, advice = '' } = changes;
  const shown = view.wide ? items : mostRelevant(items, withClues);
  // That nothing has changed is a clue too, if a record proves it. So is a record that cannot be used.
  const hasRecord = masters.some(({ record, incomplete }) => record.state !== 'absent' || incomplete);
  if (shown.length === 0 && !view.wide && !(withClues && hasRecord)) return '';
  const more = items.length - shown.length;
  const summary = joinNonEmpty(
    [
      items.length === 0 ? noChanges : '',
      more > 0
        ? `Add -o wide for ${plural(more, shown.length > 0 ? 'more change' : 'unrelated change')}.`
        : '',
      ...describeSources(changes, view),
      advice,
    ],
    ' ',
  );
  return joinNonEmpty([
    ...shown.map((item, index) =>
      labeled(index === 0 ? 'Changed' : '', describeChange(item, view), view.style, diffOf(item, view)),
    ),
    labeled(shown.length === 0 ? 'Changed' : '', summary, view.style),
  ]);
}

function mostRelevant(items: Change[], withClues: boolean): Change[] {
  const related = items.filter((item) => item.related);
  return (related.length === 0 && withClues ? items.filter(isClue) : related).slice(0, SHORT_CHANGES);
}

/**
 * Installing a node or renewing its certificates gives many files a new time. A time alone therefore counts only for
 * a manifest, which takes effect as soon as it is written.
 */
function isClue(change: Change): boolean {
  if (change.kind !== 'file') return true;
  return change.baseline ? change.diff?.length !== 0 : change.role === 'manifest';
}

export function describeSources(
  { masters, items }: WhatChanged,
  { now, wide }: Pick<View, 'now' | 'wide'>,
): string[] {
  const without = masters.filter(({ record }) => record.state === 'absent').map(({ node }) => node);
  const isExplained = wide || items.length === 0;
  return [
    ...masters.map(({ node, record, incomplete }) => {
      if (incomplete) return `Changes on ${node} may be missing: ${incomplete}.`;
      if (record.state === 'damaged') return `The record on ${node} is damaged: ${record.why}.`;
      return record.state === 'present' && isExplained
        ? `The record on ${node} is from ${formatTime(record.at, now)}.`
        : '';
    }),
    isExplained && without.length > 0
      ? `No configuration is recorded on ${listOf(without)}, so an edit made right after the installation, or long ago, may be missing.`
      : '',
  ];
}

export function describeChange(change: Change, { now, wide }: Pick<View, 'now' | 'wide'>): string {
  const when = change.at ? ` at ${formatTime(change.at, now)}` : '';
  if (change.kind === 'file') {
    const { node, path, isSymbolicLink } = change;
    const link = isSymbolicLink ? ' (a symbolic link)' : '';
    const details = wide ? detailsOf(change) : '';
    return `${node}: ${cutMiddle(path, DIFF_WIDTH)}${link} ${change.change}${when}${comparedWith(change)}${details}`;
  }
  const { kind, node, name, from, to } = change;
  const subject = kind === 'package' ? `package ${name}` : name;
  return `${node}: ${subject} ${describeVersionChange(from, to)}${when}`;
}

function describeVersionChange(from: string | undefined, to: string | undefined): string {
  if (!to) return 'removed';
  return from ? `changed from ${from} to ${to}` : `${to} installed`;
}

function comparedWith({ baseline, diff, change, role, readBy }: FileChange): string {
  if (!baseline) return '';
  if (!diff) return ' (content not shown)';
  const how = diff.length === 0 ? 'same as' : 'compared with';
  if (change === 'added' && role === 'manifest' && readBy.length > 0) return `, ${how} the recorded manifest`;
  if (baseline.origin === 'record') return '';
  return `, ${how} ${baseline.node ?? "kubeadm's backup"}`;
}

function detailsOf({ baseline, rollbackBlocker }: FileChange): string {
  return rollbackBlocker && !baseline?.node ? `. No rollback: ${rollbackBlocker}.` : '';
}

function diffOf(change: Change, { wide, style }: View): string[] {
  if (change.kind !== 'file' || !change.diff) return [];
  if (!wide && (!change.related || change.change === 'removed')) return [];
  const { diff } = change;
  const shown = diff.filter(
    (line, index) =>
      wide || diff.slice(0, index).filter((one) => one[0] === line[0]).length < SHORT_DIFF_LINES,
  );
  const lines = paintDiff(shown, style);
  return shown.length < diff.length ? [...lines, style.dim('…')] : lines;
}

/** Removes the common indentation, and breaks long lines. */
export function paintDiff(diff: string[], style: View['style']): string[] {
  const indent = Math.min(...diff.map((line) => line.slice(1).search(/\S|$/)));
  return diff.flatMap((line) => {
    const paint = line.startsWith('+') ? style.green : style.red;
    const parts = line.slice(1 + indent).match(new RegExp(`.{1,${DIFF_WIDTH}}`, 'g')) ?? [];
    return parts.map((part, index) => paint(`${index === 0 ? line[0] : ' '} ${part}`));
  });
}
