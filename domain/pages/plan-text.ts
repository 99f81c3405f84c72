import type { Change, Plan, PlanStep } from '../run/plan.ts';
import { describeParameters } from '../run/scripted/plan.ts';
import { invisible, wrapWords } from '../text.ts';
import { block, code, list, paragraphs, plain, safe, table } from './markdown.ts';
import { headingOf } from './summaries.ts';

/** Renders everything that an approval covers, for a terminal, at most 100 columns wide. */
export function renderPlan(plan: Plan, digest: string): string {
  const heading = headingOf({
    runbook: plan.runbook,
    cluster: plain(plan.cluster),
    node: plain(plan.target),
  });
  const parameters = describeParameters(plan);
  const head = [
    heading,
    ...wrapped(`Reason: ${plan.because}`),
    ...(parameters ? wrapped(parameters) : []),
    '',
  ];
  const steps = plan.steps.flatMap((step, index) => [...stepLines(step, index + 1), '']);
  const diff = diffLines(plan);
  return [
    ...head,
    ...steps,
    ...(diff.length > 0 ? [...diff, ''] : []),
    ...otherScriptLines(plan),
    'Success criteria:',
    ...bullets(plan.proof),
    'Residual risks:',
    ...bullets(plan.residualRisk.length > 0 ? plan.residualRisk : ['none known']),
    '',
    `Digest ${digest}`,
  ].join('\n');
}

/** Each changed file's name, followed by its diff. Whitespace is kept, because it may be all that changed. */
export function diffLines({ steps }: Plan): string[] {
  return steps
    .flatMap(({ target, changes }) =>
      changes.flatMap(({ what, diff }) => (diff ? [`${what} on ${target}`].concat(diff) : [])),
    )
    .map((line) => line.replaceAll('\t', String.raw`\t`).replaceAll(invisible, ' '));
}

/** Empty if the plan has no diff. */
export function diffBlock(plan: Plan): string {
  const text = diffLines(plan).join('\n');
  return text && block(text.replaceAll('`', "'"), 'diff');
}

/** The steps as a Markdown table. Uses no HTML, not even line breaks, because the Web UI strips it. */
export function planTable(plan: Plan, hashes: 'full' | 'short' = 'full'): string {
  const shown = hashes === 'full' ? String : shortHashes;
  const rows = plan.steps.map((step, index) => [
    String(index + 1),
    code(step.id),
    safe(step.sentence),
    step.changes.map((change) => safe(shown(changeText(change)), 600)).join('; ') || 'none',
    riskCell(step),
    safe(step.undo ?? 'cannot be rolled back'),
  ]);
  return table(['#', 'step', 'description', 'changes', 'risk', 'rollback'], rows);
}

/** "reversible" is omitted at the point of no return, where it would read as a contradiction. */
function riskCell({ risk, pointOfNoReturn }: PlanStep): string {
  if (!pointOfNoReturn) return risk;
  return risk === 'reversible' ? '**point of no return**' : `${risk}; **point of no return**`;
}

/** What an approval covers in addition to the steps. */
export function planNotes(plan: Plan): string {
  return paragraphs(successCriteria(plan), scriptList(plan));
}

export function successCriteria(plan: Plan): string {
  return paragraphs('Success criteria:', list(plan.proof.map((one) => safe(one))));
}

/** Empty if the plan runs no script. */
export function scriptList(plan: Plan): string {
  const lines = list(pinnedScripts(plan).map(([name, sha256]) => `${code(name)} SHA-256 ${code(sha256)}`));
  return lines && paragraphs('Scripts that may run as root on the node:', lines);
}

/** A step names only its main script, not those for its checks or its rollback. */
function pinnedScripts({ steps, pins: params }: Plan): [name: string, sha256: string][] {
  const ofSteps = steps.flatMap(({ script }) => (script ? [[script.name, script.sha256] as const] : []));
  return Object.entries({ ...Object.fromEntries(ofSteps), ...params.scripts });
}

function otherScriptLines(plan: Plan): string[] {
  const names = pinnedScripts(plan)
    .map(([name]) => name)
    .filter((name) => !plan.steps.some(({ script }) => script?.name === name));
  return names.length === 0 ? [] : wrapped(`Other scripts that the approval covers: ${names.join(', ')}`);
}

function changeText({ what, from, to }: Change): string {
  return `${what}: ${from} → ${to}`;
}

function stepLines(step: PlanStep, number: number): string[] {
  const script = step.script
    ? [`script: ${step.script.name}, SHA-256 ${shortHashes(step.script.sha256)}`]
    : [];
  const details = [
    ...step.changes.map((change) => shortHashes(changeText(change))),
    `rollback: ${step.undo ?? 'not possible'}`,
    `verification: ${step.proof}`,
    ...script,
  ];
  return [
    ...(step.pointOfNoReturn
      ? ['   -- point of no return: from here on, the run cannot be rolled back --']
      : []),
    ...wrapped(
      `${step.id} [${step.risk}] ${step.sentence}`,
      ' '.repeat(4),
      `${String(number).padStart(2)}. `,
    ),
    ...details.flatMap((detail) => wrapped(detail, ' '.repeat(8), ' '.repeat(6))),
  ];
}

/** 12 characters are enough to compare hashes by eye. The report shows them in full. */
export function shortHashes(text: string): string {
  return text.replaceAll(/\b([0-9a-f]{12})[0-9a-f]{52}\b/g, '$1…');
}

function bullets(items: string[]): string[] {
  return items.flatMap((item) => wrapped(item, '    ', '  - '));
}

const columns = 100;

/** Wraps only at spaces, because a split hash or path cannot be compared or pasted. */
function wrapped(text: string, indent = '  ', first = ''): string[] {
  const [start, ...words] = plain(text, 2_000).split(' ');
  return wrapWords([`${first}${start}`, ...words], columns, indent);
}
