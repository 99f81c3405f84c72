import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { Argument } from 'commander';
import { renderHealth } from '../../client/commands/diagnose/render.ts';
import { renderDangerousSteps } from '../../client/render/run/plan.ts';
import { renderEnd } from '../../client/render/run/run.ts';
import { plain } from '../../client/render/text.ts';
import { known } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { incidentOn, nodeOf, observedAt, secondsAfter } from '../support/observations.ts';
import { blockedRun, waitingRun } from '../support/run-state.ts';
import { healthCheck } from './support/states.ts';
import { allCommands } from './support/tree.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/commands.md'), 'utf8');
const sections = sectionsOf(page);

describe('docs/commands.md', () => {
  for (const { path, command } of allCommands()) {
    const title = `cpr ${path}`;
    if (command.registeredArguments.length === 0) continue;
    it(`shows the arguments of ${title}`, () => {
      const usage = command.registeredArguments.map(usageOf).join(' ');
      assert.ok(
        sections.get(title)?.includes(`\`cpr ${path} ${usage}\``),
        `${title}: \`cpr ${path} ${usage}\``,
      );
    });
  }

  for (const [name, screen] of Object.entries(screens())) {
    it(`shows the current output for ${name}`, () => {
      assert.ok(page.includes(`\n${screen}\n`), `docs/commands.md does not show:\n${screen}`);
    });
  }
});

/** The sample output on the page, rendered by the current code. */
function screens(): Record<string, string> {
  process.env['TZ'] = 'Europe/Berlin';
  const view = { now: Date.parse(secondsAfter(observedAt, 120)), wide: false, style: plain };
  const cluster = 'prod-eu-1';
  const waiting = { ...waitingRun(), cluster };
  const observation = incidentOn('master-1');
  nodeOf(observation, 'master-1').readySince = secondsAfter(observedAt, -720);
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  return {
    'a diagnosis': renderHealth({ ...healthCheck(findings), cluster }, view),
    'a plan': renderEnd(waiting, view),
    'irreversible steps': renderDangerousSteps(waiting, view),
    'a failed step': renderEnd({ ...blockedRun(), cluster }, view),
  };
}

function sectionsOf(text: string): Map<string, string> {
  const parts = text.split(/^## /m).slice(1);
  return new Map(parts.map((part) => [part.slice(0, part.indexOf('\n')).trim(), part]));
}

function usageOf(argument: Argument): string {
  const word = argument.variadic ? `${argument.name()}...` : argument.name();
  return argument.required ? `<${word}>` : `[${word}]`;
}
