import type { Plan } from '../run/plan.ts';
import { runbookOf } from '../runbooks/index.ts';
import { renderPlan } from './plan-text.ts';

/** Describes how two plans differ, for approvers of the first. Never empty if the digests differ. */
export function whatChanged(before: Plan, after: Plan): string[] {
  const changes: string[] = [];
  if (before.target !== after.target)
    changes.push(`the node changed from ${before.target} to ${after.target}`);
  const steps = new Set([...before.steps, ...after.steps].map((step) => step.id));
  for (const id of steps) changes.push(...stepChanges(id, before, after));
  if (before.runbook === after.runbook)
    changes.push(...(runbookOf(after)?.changedParameters?.(before, after) ?? []));
  if (changes.length === 0) changes.push('the wording of the plan changed, but not its steps');
  return changes;
}

function stepChanges(id: string, before: Plan, after: Plan): string[] {
  const old = before.steps.find((step) => step.id === id);
  const newStep = after.steps.find((step) => step.id === id);
  if (!old) return [`step ${id} is new`];
  if (!newStep) return [`step ${id} was removed`];
  if (old.script?.sha256 !== newStep.script?.sha256)
    return [`step ${id} runs a different version of its script`];
  for (const [index, change] of newStep.changes.entries()) {
    const { what, from } = change;
    const was = old.changes[index];
    if (was?.what !== what) return [`step ${id} now changes ${what}`];
    if (was.from !== from) return [`step ${id} changed for ${what} (currently ${from})`];
    if (!isSame(was, change)) return [`step ${id} has a different result for ${what}`];
  }
  return isSame(old, newStep) ? [] : [`step ${id} has a different description`];
}

function isSame(left: unknown, right: unknown): boolean {
  return JSON.stringify(left) === JSON.stringify(right);
}

/** The state is queried every second, so it must stay small. */
const maxLines = 80;

/** Context lines shown around each changed line. */
const contextLines = 1;

interface DisplayedPlan {
  plan: Plan;
  digest: string;
}

/** A line diff of the two rendered plans (`- ` old, `+ ` new). Long unchanged sections are collapsed. */
export function driftLines(before: DisplayedPlan, after: DisplayedPlan): string[] {
  const lines = collapseUnchanged(diffLines(linesOf(before), linesOf(after)));
  if (lines.length <= maxLines) return lines;
  return [...lines.slice(0, maxLines), `  … ${lines.length - maxLines} more lines`];
}

function linesOf({ plan, digest }: DisplayedPlan): string[] {
  return renderPlan(plan, digest).trimEnd().split('\n');
}

/** Diffs by longest common subsequence. */
function diffLines(before: string[], after: string[]): string[] {
  // For each pair of positions, the number of lines that the remainders of both plans have in common.
  const table = before.map((): number[] => []);
  const common = (old: number, next: number) => table[old]?.[next] ?? 0;
  for (let old = before.length - 1; old >= 0; old--) {
    for (let next = after.length - 1; next >= 0; next--) {
      table[old]![next] =
        before[old] === after[next]
          ? common(old + 1, next + 1) + 1
          : Math.max(common(old + 1, next), common(old, next + 1));
    }
  }
  const lines: string[] = [];
  let [old, next] = [0, 0];
  while (old < before.length || next < after.length) {
    if (before[old] === after[next]) {
      lines.push(`  ${before[old++]}`);
      next += 1;
    } else if (old < before.length && common(old + 1, next) >= common(old, next + 1)) {
      lines.push(`- ${before[old++]}`);
    } else {
      lines.push(`+ ${after[next++]}`);
    }
  }
  return lines;
}

function collapseUnchanged(lines: string[]): string[] {
  const isShown = lines.map((_, index) =>
    lines
      .slice(Math.max(0, index - contextLines), index + contextLines + 1)
      .some((line) => !line.startsWith('  ')),
  );
  return lines.flatMap((line, index) => {
    if (isShown[index]) return [line];
    // The last line of a hidden section stands for the whole section.
    if (isShown[index + 1] === false) return [];
    const hidden = index - isShown.lastIndexOf(true, index);
    return [`  … ${hidden} unchanged ${hidden === 1 ? 'line' : 'lines'}`];
  });
}
