import type { Plan } from '../run/plan.ts';
import { runbookNamed } from '../runbooks/index.ts';
import { renderPlan } from './plan-text.ts';

/** Describes how two plans differ, for approvers of the first. Never empty if the digests differ. */
export function whatChanged(before: Plan, after: Plan): string[] {
  const changes: string[] = [];
  if (before.target !== after.target)
    changes.push(`the node changed from ${before.target} to ${after.target}`);
  const steps = new Set([...before.steps, ...after.steps].map((step) => step.id));
  for (const id of steps) changes.push(...stepChanges(id, before, after));
  changes.push(...parameterChanges(before, after));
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
  const differing = newStep.changes.find((change, index) => !isSame(change, old.changes[index]));
  if (differing) return [`step ${id} changed for ${differing.what} (currently ${differing.from})`];
  return isSame(old, newStep) ? [] : [`step ${id} has a different description`];
}

function parameterChanges(before: Plan, after: Plan): string[] {
  if (before.runbook !== after.runbook) return [];
  return runbookNamed(after.runbook)?.changedParameters?.(before, after) ?? [];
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
  const common = commonLengths(before, after);
  const lines: string[] = [];
  let [old, newStep] = [0, 0];
  while (old < before.length || newStep < after.length) {
    if (old < before.length && before[old] === after[newStep]) {
      lines.push(`  ${before[old]}`);
      old += 1;
      newStep += 1;
    } else if (
      newStep >= after.length ||
      (old < before.length && at(common, old + 1, newStep) >= at(common, old, newStep + 1))
    ) {
      lines.push(`- ${before[old++]}`);
    } else {
      lines.push(`+ ${after[newStep++]}`);
    }
  }
  return lines;
}

/** For each pair of positions, the number of lines that the remainders of both plans have in common. */
function commonLengths(before: string[], after: string[]): number[][] {
  const lengths = Array.from({ length: before.length + 1 }, () => Array<number>(after.length + 1).fill(0));
  for (let old = before.length - 1; old >= 0; old--) {
    for (let newStep = after.length - 1; newStep >= 0; newStep--) {
      lengths[old]![newStep] =
        before[old] === after[newStep]
          ? at(lengths, old + 1, newStep + 1) + 1
          : Math.max(at(lengths, old + 1, newStep), at(lengths, old, newStep + 1));
    }
  }
  return lengths;
}

function at(table: number[][], row: number, column: number): number {
  return table[row]?.[column] ?? 0;
}

function collapseUnchanged(lines: string[]): string[] {
  const isNear = (index: number) =>
    lines
      .slice(Math.max(0, index - contextLines), index + contextLines + 1)
      .some((line) => !line.startsWith('  '));
  const kept: string[] = [];
  let left = 0;
  for (const [index, line] of [...lines.entries(), [lines.length, undefined] as const]) {
    if (line !== undefined && !isNear(index)) {
      left += 1;
      continue;
    }
    if (left > 0) kept.push(`  … ${left} unchanged ${left === 1 ? 'line' : 'lines'}`);
    left = 0;
    if (line !== undefined) kept.push(line);
  }
  return kept;
}
