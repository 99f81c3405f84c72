import { approvalPrompt, hostKeyPrompt } from '../lab/support/rescue/rescue-lab.ts';

/** Something on the screen of `cpr rescue` that the operator must react to. `text` is the screen up to there. */
export type RescueEvent = { text: string } & (
  | { kind: 'outcome'; status: string }
  | { kind: 'plan'; runbook: string; target: string; steps: number; screen: string; answer: string }
  | { kind: 'failed step'; choices: string[] }
  | { kind: 'host key' }
);

const OUTCOME = /^\S+: (recovered|follow-up required|resolved|aborted|rejected|expired|superseded)\n/m;
const HEADING = /^([A-Z][a-z]+(?:[A-Z][a-z]+)*) (?:for (.+) in|of) \S+\n\nProblem /gm;

/** The first event in the text. A prompt counts only on the last line, where it is still open. */
export function eventIn(text: string): RescueEvent | undefined {
  const outcome = OUTCOME.exec(text);
  if (outcome)
    return { kind: 'outcome', status: outcome[1]!, text: text.slice(0, outcome.index + outcome[0].length) };
  const line = text.slice(text.lastIndexOf('\n') + 1);
  if (hostKeyPrompt.test(line)) return { kind: 'host key', text };
  const choices = /^Type (.+) or quit: /.exec(line)?.[1]?.split(', ');
  if (choices) return { kind: 'failed step', choices, text };
  if (!approvalPrompt.test(line)) return undefined;
  const heading = [...text.matchAll(HEADING)].at(-1);
  if (!heading) throw new Error(`The command asks for approval without a plan:\n${text}`);
  const screen = text.slice(heading.index);
  return {
    kind: 'plan',
    runbook: heading[1]!,
    target: heading[2] ?? '',
    steps: lastStepIn(screen, /^ [ !✓] +(\d+) {2}[A-Z]/gm),
    screen,
    answer: /name \((.*)\): /.exec(line)?.[1] ?? 'y',
    text,
  };
}

/** The number of the last step that is running or done, or 0. */
export function currentStepIn(text: string): number {
  return lastStepIn(text, /^ [▸✓] +(\d+) {2}/gm);
}

function lastStepIn(text: string, pattern: RegExp): number {
  return Math.max(0, ...[...text.matchAll(pattern)].map(([, number]) => Number(number)));
}

/** Why the run was refused or stopped, and what to do instead. Undefined if it was neither. */
export function refusalIn(text: string): { reason: string; text: string } | undefined {
  const found = [...text.matchAll(/^(?:Refused|Stopped): [^]*?\n\n/gm)].at(-1);
  return found && { reason: found[0].trim(), text: text.slice(found.index) };
}
