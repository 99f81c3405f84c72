import { basename } from 'node:path';
import { hasTimedOut, wasNotInspected } from '../../../domain/cluster/cost.ts';
import { isCause, isCausedBy, isFixedBy } from '../../../domain/diagnosis/causes/causes.ts';
import {
  adviceDuringRun,
  describeDuringRun,
  hasAdviceReplaced,
} from '../../../domain/diagnosis/during-run.ts';
import { type Finding, headlineOf } from '../../../domain/diagnosis/finding.ts';
import { commandOf } from '../../../domain/pages/next-steps.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { runbookNamed, runbooks } from '../../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { pausedLine } from '../../render/pause.ts';
import { joinNonEmpty, labeled, oneLine, PAGE_WIDTH, type Style, wrap } from '../../render/text.ts';
import { withLocalTimes } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { renderChanges } from './render-changes.ts';
import { renderDifferences } from './render-differences.ts';
import { errorsOf, renderErrors } from './render-errors.ts';
import { renderChecks, renderEvidence } from './render-evidence.ts';

/** For a must-gather, `cluster` is the path. */
type DisplayedResult = HealthCheckResult & { mustGather?: { damage: string[] } };

/** Shows the primary cause, its effects and the fix; with `wide`, also the evidence. */
export function renderHealth(diagnosis: DisplayedResult, view: View): string {
  const result = { ...diagnosis, findings: diagnosis.findings.map((finding) => inLocalTime(finding, view)) };
  const causes = result.findings.filter(isCause);
  const faults = causes.filter(({ severity }) => severity !== 'info');
  const first = primaryFault(result, faults);
  const others = faults.filter((fault) => fault !== first);
  const blocks = [
    renderHeadline(result, first, view.style),
    result.duringRun ? view.style.yellow(wrap(describeDuringRun(result.duringRun))) : '',
    first ? renderCause(first, result, view.style) : '',
    ...renderChangesAndFix(result, first, view),
    renderOthers(result, others, view),
    renderNotes(causes, first, view),
    needsInvestigation(result, first, view) ? renderChecks(result, view) : '',
    labeled(
      'Partial',
      hasTimedOut(result.cost)
        ? 'The diagnosis timed out. Run it again. If you set --timeout, increase it.'
        : '',
      view.style,
    ),
    result.paused ? renderPaused(result, result.paused, view) : '',
    view.wide ? renderEvidence(result, view) : '',
  ];
  return joinNonEmpty(blocks, '\n\n');
}

/** If a runbook repairs the cause, the reader needs its command, and no further clues. */
function needsInvestigation(
  { mustGather }: DisplayedResult,
  first: Finding | undefined,
  { wide }: View,
): boolean {
  return wide || mustGather !== undefined || !first || 'page' in first.remedy;
}

/** Advice about backups can wait until the fault is repaired. */
function renderNotes(causes: Finding[], first: Finding | undefined, { wide, style }: View): string {
  return causes
    .filter(({ severity, code }) => severity === 'info' && (wide || !first || code !== 'NoRecentSnapshot'))
    .map((note) => labeled('Note', note.sentence, style, [explain(note)]))
    .join('\n');
}

/** Changes that are unrelated to the cause must not push the fix off the first screen. */
function renderChangesAndFix(result: DisplayedResult, first: Finding | undefined, view: View): string[] {
  // Differences are more informative than modification times, so they replace the list of changes.
  const differences = first ? renderDifferences(first, view) : '';
  const changes =
    differences && !view.wide ? '' : renderChanges(result, view, needsInvestigation(result, first, view));
  const fix = first && !view.isRepairNext ? renderFix(result, first, view) : '';
  return [
    differences,
    ...(result.changes?.items.some(({ related }) => related) ? [changes, fix] : [fix, changes]),
  ];
}

/** Evidence keeps its original timestamps, so that they can be matched against logs. */
function inLocalTime(finding: Finding, { now }: View): Finding {
  return { ...finding, sentence: withLocalTimes(finding.sentence, now) };
}

/** Right-aligns the duration of the diagnosis if there is room. */
function renderHeadline(result: DisplayedResult, first: Finding | undefined, style: Style) {
  const { cluster, healthy, cost, mustGather } = result;
  // No worker was available, or the cluster is not in the worker's inventory.
  if (wasNotInspected({ cost })) return style.bold(style.red(`${cluster} could not be inspected`));
  const name = oneLine(mustGather ? basename(cluster) : cluster);
  const summary = oneLine(first ? headlineOf(first) : stateOf(result));
  const line = `${name}: ${summary}`;
  // After a long name, start a new line instead of splitting the summary.
  const headline = line.length <= PAGE_WIDTH ? line : `${name}:\n${wrap(summary, '  ')}`;
  const took = `${(cost.milliseconds / 1000).toFixed(1)} s`;
  const room = PAGE_WIDTH - headline.length - took.length;
  const painted = style.bold(healthy ? style.green(headline) : style.red(headline));
  return room < 2 ? painted : `${painted}${' '.repeat(room)}${style.dim(took)}`;
}

/** The headline when there are no findings. A must-gather may be incomplete or damaged. */
function stateOf({ healthy, verdict, checks = [], mustGather }: DisplayedResult): string {
  const isPartial = checks.filter(({ status }) => status === 'pass').length < checks.length / 4;
  if (healthy && mustGather) return `no faults found${isPartial ? ', but few checks could run' : ''}`;
  if (healthy) return 'healthy';
  if (mustGather && mustGather.damage.length > 0) return 'damaged; no faults found in the readable part';
  return verdict === 'inconclusive' ? 'inconclusive: too little evidence' : 'not healthy';
}

function renderCause(first: Finding, { findings }: HealthCheckResult, style: Style): string {
  const { sentence, working = [] } = first;
  const elsewhere = findings.filter((one) => isCausedBy(one, first));
  return joinNonEmpty([
    labeled('Cause', sentence, style),
    renderErrors(errorsOf(first, elsewhere).slice(0, 2), style),
    labeled('Effects', effectsOf(first, elsewhere), style),
    labeled('Ruled out', joinAsSentence(working, ', '), style),
  ]);
}

export function effectsOf({ consequences = [] }: Finding, elsewhere: Finding[]): string {
  // That a component logs errors goes without saying if something worse has happened.
  const worse = elsewhere.filter(({ code }) => code !== 'ComponentErrors');
  const shown = consequences.length + worse.length > 0 ? worse : elsewhere;
  return joinAsSentence([...consequences, ...headlinesOf(shown)], '; ');
}

function joinAsSentence(parts: readonly string[], between: string): string {
  const text = parts.length === 0 ? '' : `${parts.join(between)}.`;
  // Capitalize only common words. Any other first word may be the name of a node or a component.
  return text.replace(/^(?=(the|an?|no|nothing|all|one|disk|every|most|renewed|connections) )\w/, (letter) =>
    letter.toUpperCase(),
  );
}

/** The most severe fault, unless `cpr recover` must fix another fault first. */
export function primaryFault({ findings }: HealthCheckResult, faults: Finding[]): Finding | undefined {
  const [worst] = faults;
  if (!worst || 'page' in worst.remedy) return worst;
  const chosen = chooseRunbook(findings)?.finding;
  return faults.find((fault) => fault === chosen) ?? worst;
}

function renderFix(result: DisplayedResult, first: Finding, { now, wide, style }: View): string {
  const { cluster, recovery, notProposed = '' } = result;
  const { remedy } = first;
  if (hasAdviceReplaced(result, first)) return labeled('Next', adviceDuringRun(cluster), style);
  return joinNonEmpty([
    'page' in remedy
      ? labeled('Fix', `${first.fix ?? 'Manual repair required.'} For instructions, run:`, style, [
          explain(first),
        ])
      : labeled(
          'Fix',
          `${remedy.runbook} ${runbookNamed(remedy.runbook)?.purpose ?? 'fixes this'}. The plan requires approval.`,
          style,
          [commandFor(result, first)],
        ),
    'page' in remedy || wide || notProposed ? renderCommands(first, style) : '',
    recovery
      ? labeled('Recovery', withLocalTimes(recovery.sentence, now), style, [`cpr status ${cluster}`])
      : '',
    labeled('On hold', withLocalTimes(notProposed, now), style),
    wide ? '' : labeled('Evidence', '', style, [`cpr diagnose ${cluster} -o wide`]),
  ]);
}

function renderCommands({ remedy, commands, commandsOn }: Finding, style: View['style']): string {
  const text = commandsOn ? `On ${commandsOn}, run:` : 'Run:';
  return commands ? labeled('page' in remedy ? 'Next' : 'Manually', text, style, commands) : '';
}

/** Merges identical findings on several nodes into one headline. */
function headlinesOf(findings: Finding[]): string[] {
  const same = Map.groupBy(findings, (finding) => headlineOf({ ...finding, node: 'NODE' }));
  return [...same.values()].map(([one, ...more]) => {
    const nodes = more.flatMap(({ node }) => node ?? []);
    const also = nodes.length === 0 ? '' : ` (also ${nodes.join(', ')})`;
    return `${headlineOf(one!)}${also}`;
  });
}

/** The remaining causes, grouped by the suggested command. */
function renderOthers(result: DisplayedResult, others: Finding[], { style, isRepairNext }: View): string {
  const byCommand = Map.groupBy(others, (finding) =>
    'page' in finding.remedy ? explain(finding) : commandFor(result, finding),
  );
  const hidesCommand = (findings: Finding[]) =>
    result.duringRun
      ? findings.some((finding) => hasAdviceReplaced(result, finding))
      : isRepairNext && findings.some(({ remedy }) => 'runbook' in remedy);
  return [...byCommand]
    .map(([command, findings]) =>
      joinNonEmpty([
        labeled(
          'Also',
          `${joinAsSentence(headlinesOf(findings), '; ')}${result.duringRun ? '' : runbooksFor(findings)}`,
          style,
          hidesCommand(findings) ? [] : [command],
        ),
        renderErrors(errorsOf(findings[0]!).slice(0, 1), style),
      ]),
    )
    .join('\n');
}

function runbooksFor(findings: Finding[]): string {
  const names = runbooks
    .filter(({ name }) => findings.some((finding) => isFixedBy(name, finding)))
    .map(({ name }) => name);
  return names.length > 0 ? ` Next: ${names.join(', then ')}.` : '';
}

/** Adds `--node` only if there is more than one candidate. */
export function commandFor(
  { cluster: name, findings, mustGather }: DisplayedResult,
  { node, remedy }: Finding,
): string {
  if ('page' in remedy) return '';
  // A must-gather does not record the cluster's inventory name.
  const cluster = mustGather ? '<cluster>' : name;
  const command = commandOf({ runbook: remedy.runbook, cluster });
  const isOnlyTarget = findings.every(
    ({ remedy: other }) =>
      'page' in other ||
      commandOf({ runbook: other.runbook, cluster }) !== command ||
      other.target === remedy.target,
  );
  return remedy.target !== node || isOnlyTarget ? command : `${command} --node ${node}`;
}

function explain({ code }: Finding): string {
  return `cpr explain ${code}`;
}

function renderPaused(
  { cluster }: HealthCheckResult,
  pause: NonNullable<HealthCheckResult['paused']>,
  view: View,
) {
  const paused = oneLine(pausedLine(pause, view.now)).replace(/^Paused /, '');
  // An unreadable pause state counts as paused, so there may be nothing to resume.
  if (pause.assumed) return labeled('Paused', `${paused}.`, view.style);
  return labeled('Paused', `${paused}. No changes are made until recoveries are resumed.`, view.style, [
    `cpr resume ${cluster} --reason '…'`,
  ]);
}
