import { wasNotInspected } from '../../../domain/cluster/cost.ts';
import { isCause, isCausedBy } from '../../../domain/diagnosis/causes/causes.ts';
import { adviceDuringRun, hasAdviceReplaced } from '../../../domain/diagnosis/during-run.ts';
import { type Finding, headlineOf } from '../../../domain/diagnosis/finding.ts';
import type { Change } from '../../../domain/diagnosis/what-changed.ts';
import { evidenceTable } from '../../../domain/pages/parts.ts';
import { runbookNamed } from '../../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { describeChange, describeSources, noChanges } from '../../commands/diagnose/render-changes.ts';
import { errorsOf } from '../../commands/diagnose/render-errors.ts';
import { commandFor, effectsOf, primaryFault } from '../../commands/diagnose/render.ts';
import type { StatusRow } from '../../commands/status/health.ts';
import { readManual, type Topic } from '../../manual.ts';
import { plural } from '../../render/text.ts';
import { prose } from './health.ts';
import { type Content, type Html, html } from './html.ts';
import { badge, folded, notice, withCode } from './layout.ts';
import { markdown } from './markdown.ts';

const SHOWN_CHANGES = 3;

/** What `cpr diagnose` shows: one section for each cause, starting with the one to repair first. */
export function findingSections(check: HealthCheckResult, row: StatusRow, now: number): Content {
  const faults = check.findings.filter((one) => isCause(one) && one.severity !== 'info');
  const first = primaryFault(check, faults);
  if (!first) return undefined;
  // A check that could not inspect the cluster reports an unreachable API, but that says nothing about the
  // cluster's health.
  if (wasNotInspected(check))
    return notice(
      'not-inspected',
      'warning',
      prose(`${first.sentence.replace(/\.?$/, '.')} Run \`cpr doctor ${row.cluster}\`.`, now),
    );
  return [first, ...faults.filter((fault) => fault !== first)].map((fault, index) => {
    const effects = check.findings.filter((one) => isCausedBy(one, fault));
    const errors = errorsOf(fault, effects).slice(0, 2);
    const evidence = evidenceTable(fault.evidence);
    const id = `finding-${index}`;
    return html`<section id="${id}" class="panel">
      <div class="row">
        <h2>${headlineOf(fault)}</h2>
        ${faults.length > 1 && badge(fault.severity === 'critical' ? 'critical' : 'warning', fault.severity)}
      </div>
      <dl class="facts">
        ${fact('Cause', prose(fault.sentence, now))}
        ${fact('Error', errors.length > 0 && errors.map((error) => block([error])))}
        ${fact('Effects', effectsOf(fault, effects))}
        ${fact('What changed', index === 0 && changes(check, now))}
        ${fact('Next step', nextStep(fault, check, row, now))}
      </dl>
      ${'page' in fault.remedy && !hasAdviceReplaced(check, fault) && instructions(id, fault)}
      ${evidence !== '' && folded(`${id}-evidence`, 'Evidence', markdown(evidence))}
    </section>`;
  });
}

export function fact(name: string, content: Content): Content {
  return (
    content &&
    html`<dt>${name}</dt>
      <dd>${content}</dd>`
  );
}

function block(lines: readonly string[]): Html {
  return html`<div class="code">${lines.map((line) => html`<code>${line}</code>`)}</div>`;
}

function manualSteps({ fix, commands, commandsOn }: Finding, now: number): Content {
  return [
    html`<p>${prose(fix ?? 'No runbook repairs this. See the instructions below.', now)}</p>`,
    commands && [html`<p>${commandsOn ? `On ${commandsOn}, run:` : 'Run:'}</p>`, block(commands)],
  ];
}

function nextStep(fault: Finding, check: HealthCheckResult, { run, state }: StatusRow, now: number): Content {
  const { remedy } = fault;
  if (hasAdviceReplaced(check, fault)) return withCode(adviceDuringRun(check.cluster));
  if ('page' in remedy) return manualSteps(fault, now);
  const purpose = `${remedy.runbook} ${runbookNamed(remedy.runbook)?.purpose ?? 'fixes this'}.`;
  if (run?.status === 'RUNNING') {
    const isCovered =
      run.runbook === remedy.runbook && [remedy.target, run.cluster].includes(state?.node ?? run.cluster);
    const advice = isCovered ? 'Continue with the open recovery.' : 'The open recovery must end first.';
    return `${purpose} ${advice}`;
  }
  return [
    check.notProposed && html`<p>No recovery was proposed: ${prose(check.notProposed, now)}</p>`,
    html`<p>${purpose} To request its plan, run:</p>`,
    block([commandFor(check, fault)]),
  ];
}

function changes({ changes: found }: HealthCheckResult, now: number): Content {
  if (!found) return undefined;
  const view = { now, wide: false };
  const item = (change: Change) => [
    html`<p>${describeChange(change, view)}</p>`,
    change.kind === 'file' && change.diff?.length ? block(change.diff) : undefined,
  ];
  const shown = found.items.filter(({ related }) => related).slice(0, SHOWN_CHANGES);
  const others = found.items.filter((one) => !shown.includes(one));
  return [
    found.items.length === 0 && html`<p>${noChanges}</p>`,
    shown.map(item),
    others.length > 0 &&
      folded('changes', plural(others.length, shown.length > 0 ? 'more change' : 'change'), others.map(item)),
    [...describeSources(found, view), found.advice].map((text) => text && html`<p class="quiet">${text}</p>`),
  ];
}

let topics: Topic[] | undefined;

/** The text of `cpr explain`, for a reader without a terminal. Its links lead to files, so they become text. */
function instructions(id: string, { code }: Finding): Content {
  topics ??= readManual().filter(({ page }) => page === 'findings');
  const text = topics.find(({ name }) => name === code)?.text.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
  return text && folded(`${id}-instructions`, 'Instructions', markdown(text));
}
