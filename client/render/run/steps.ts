import { labelOf } from '../../../domain/pages/labels.ts';
import { isDangerous, summaryOf } from '../../../domain/pages/summaries.ts';
import { saysServiceIsBack } from '../../../domain/run/postconditions/postcondition.ts';
import type { BlockedStep, ResolveAction, RunState, StepState } from '../../../domain/run/run.ts';
import { formatDuration } from '../../../domain/text.ts';
import { oneLine, PAGE_WIDTH, type Style, wrap, wrapKeepingCode } from '../text.ts';
import type { View } from '../view.ts';

/** Aligns text with a step's title, after the mark and number. */
export const INDENT = ' '.repeat(7);

/** Returns the prefix of a step's line, such as " ! 4  ". */
export function stepStart(mark: string, number: number): string {
  return ` ${mark} ${String(number).padStart(2)}  `;
}

/** One line for each step: `!` irreversible, `✓` done, `▸` running, `✗` failed. */
export function renderSteps(state: RunState, view: View): string {
  const titles = state.steps.map(
    (step) => `${markOf(state, step)} ${titleOfStep(state, step).replace(runId, '')}`,
  );
  return state.steps
    .flatMap((step, index) => {
      const title = titles[index]!;
      const alike = titles.filter((other) => other === title).length;
      const first = titles.indexOf(title);
      if (alike <= MAX_SIMILAR || index === first) return [stepLines(state, step, index + 1, view)];
      const isSecond = titles.indexOf(title, first + 1) === index;
      return isSecond ? [`${INDENT}and ${alike - 1} similar steps for other runs`] : [];
    })
    .join('\n');
}

/** Beyond this count, steps that differ only in their run ID are collapsed into one. */
const MAX_SIMILAR = 4;
const runId = /\b[0-9a-f]{12}\b/;

function stepLines(state: RunState, step: StepState, number: number, { now, style }: View): string {
  const mark = markOf(state, step);
  const title = wrap(titleOfStep(state, step), INDENT, PAGE_WIDTH - 12, stepStart(mark, number));
  const line = paintOf(mark, style)(withRight(title, stepDuration(step, now, state)));
  const showsNote = step.state === 'running' || step.state === 'skipped';
  const notes = [...(showsNote && step.note ? [step.note] : []), ...waitingLines(step)];
  const paint = (note: string) => (saysServiceIsBack(note) ? style.green : style.dim);
  return [line, ...notes.map((note) => paint(note)(wrapKeepingCode(note, INDENT)))].join('\n');
}

export function waitingLines({ waitingFor = [] }: StepState): string[] {
  // Retries and older workers report a status instead of a goal.
  return waitingFor.map((text) => {
    if (saysServiceIsBack(text)) return text;
    return /^(for|until) /.test(text) ? `Waiting ${text}` : `Waiting: ${text}`;
  });
}

function markOf({ plan }: RunState, { id, state }: StepState): string {
  const planned = plan?.steps.find((step) => step.id === id);
  return state === 'pending' && planned && isDangerous(planned) ? '!' : marks[state];
}

export function titleOfStep({ plan }: Pick<RunState, 'plan'>, { id, sentence }: StepState): string {
  return (plan && summaryOf(plan).steps[id]) ?? sentence;
}

const marks: Record<StepState['state'], string> = {
  pending: ' ',
  running: '▸',
  done: '✓',
  'already-so': '✓',
  blocked: '✗',
  skipped: '-',
  undone: '-',
};

function paintOf(mark: string, style: Style): (text: string) => string {
  const paints: Record<string, (text: string) => string> = {
    '!': style.yellow,
    '✓': style.green,
    '▸': style.bold,
    '✗': style.red,
    '-': style.dim,
  };
  return paints[mark] ?? String;
}

/** How long the step took or has been running, or why it did not run. */
export function stepDuration(
  { state, startedAt, endedAt }: StepState,
  now: number,
  { storedAt }: RunState,
): string {
  if (state === 'running' && storedAt !== undefined) return 'interrupted';
  if (state === 'skipped' || state === 'undone' || state === 'already-so') return labelOf(state);
  if (startedAt === undefined || state === 'pending') return '';
  const ms = (endedAt === undefined ? now : Date.parse(endedAt)) - Date.parse(startedAt);
  return ms < 1_000 ? '<1 s' : formatDuration(ms);
}

/** Right-aligns text on the last line, or on a new line if there is no room. */
export function withRight(text: string, right: string): string {
  if (right === '') return text;
  const last = text.slice(text.lastIndexOf('\n') + 1);
  const room = PAGE_WIDTH - last.length - right.length;
  return room < 2 ? `${text}\n${right.padStart(PAGE_WIDTH)}` : `${text}${' '.repeat(room)}${right}`;
}

export function renderBlocked(
  state: RunState,
  blocked: BlockedStep,
  { style, hidesDiagnose }: Pick<View, 'style' | 'hidesDiagnose'>,
): string {
  const { cluster, steps } = state;
  const number = steps.findIndex(({ id }) => id === blocked.stepId) + 1;
  const choiceLabels = describeChoices(state);
  return [
    style.red(wrap(`Stopped at step ${number}: ${blocked.error} (${oneLine(blocked.errorType)})`)),
    '',
    wrap(`The recovery is blocked until you choose an action. ${blocked.advice}`),
    ...(hidesDiagnose ? [] : ['To check whether another fault has appeared:', `  cpr diagnose ${cluster}`]),
    ...blocked.choices.flatMap((choice) => [
      wrap(choiceLabels[choice]),
      `  cpr resolve ${cluster} ${choice} --reason '…'`,
    ]),
  ].join('\n');
}

/** Each text introduces the command or button for its choice. */
function describeChoices({ blocked, pastPointOfNoReturn }: RunState): Record<ResolveAction, string> {
  return {
    retry: 'To retry the step:',
    skip: `To skip the step: ${blocked?.skipMeans ?? ''}`,
    abort: pastPointOfNoReturn?.abortMeans
      ? `To stop here, which means that ${pastPointOfNoReturn.abortMeans}:`
      : 'To roll back the reversible changes and stop:',
  };
}
