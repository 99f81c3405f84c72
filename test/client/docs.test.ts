import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { Argument, Command } from 'commander';
import { renderHealth } from '../../client/commands/diagnose/render.ts';
import { exitCodeMeanings } from '../../client/exit-codes.ts';
import { renderDangerousSteps } from '../../client/render/plan.ts';
import { renderEnd } from '../../client/render/run-end.ts';
import { plain } from '../../client/render/text.ts';
import { known } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { incidentOn, nodeOf, observedAt, secondsAfter } from '../support/observations.ts';
import { blockedRun, waitingRun } from '../support/run-state.ts';
import { healthCheck } from './support/states.ts';
import { allCommands } from './support/tree.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/commands.md'), 'utf8');
const sections = sectionsOf(page);
const everywhere = 'Options of every command';

describe('docs/commands.md', () => {
  it('has a section for every command and for no other', () => {
    const commands = allCommands()
      .filter(({ path }) => path !== '')
      .map(({ path }) => `cpr ${path}`);
    const written = [...sections.keys()].filter((title) => title.startsWith('cpr '));
    assert.deepEqual(new Set(written), new Set(commands));
  });

  for (const { path, command } of allCommands()) {
    const title = path === '' ? everywhere : `cpr ${path}`;
    it(`says every option of ${title}, and no other`, () => {
      const text = sections.get(title) ?? '';
      const rows = [...text.matchAll(/^\| `(--[a-z-]+)/gm)].map(([, flag]) => flag);
      assert.deepEqual(new Set(rows), new Set(flagsOf(command, path === '')));
    });
    if (command.registeredArguments.length === 0) continue;
    it(`says the arguments of ${title}`, () => {
      const usage = command.registeredArguments.map(usageOf).join(' ');
      assert.ok(
        sections.get(title)?.includes(`\`cpr ${path} ${usage}\``),
        `${title}: \`cpr ${path} ${usage}\``,
      );
    });
  }

  for (const [name, screen] of Object.entries(screens())) {
    it(`shows ${name} as it is`, () => {
      assert.ok(page.includes(`\n${screen}\n`), `docs/commands.md does not show:\n${screen}`);
    });
  }

  it('says every exit code in the words of the program', () => {
    const rows = [...(sections.get('Exit codes') ?? '').matchAll(/^\| (\d) \| (.*) \|$/gm)];
    assert.deepEqual(Object.fromEntries(rows.map(([, code, meaning]) => [code, meaning])), exitCodeMeanings);
  });
});

/** Of the incident, as its people see them. */
function screens(): Record<string, string> {
  process.env['TZ'] = 'Europe/Berlin';
  const view = { now: Date.parse(secondsAfter(observedAt, 120)), wide: false, style: plain };
  const cluster = 'prod-eu-1';
  const waiting = { ...waitingRun(), cluster };
  const looked = incidentOn('master-1');
  nodeOf(looked, 'master-1').readySince = secondsAfter(observedAt, -720);
  const findings = diagnose(looked, known({ runs: [], leaseWatched: false }, 'Temporal'));
  return {
    'the diagnosis': renderHealth({ ...healthCheck(findings), cluster }, view),
    'the plan': renderEnd(waiting, view),
    'what cannot be undone': renderDangerousSteps(waiting, view),
    'a step that failed': renderEnd({ ...blockedRun(), cluster }, view),
  };
}

function sectionsOf(text: string): Map<string, string> {
  const parts = text.split(/^## /m).slice(1);
  return new Map(parts.map((part) => [part.slice(0, part.indexOf('\n')).trim(), part]));
}

/** Help is an option of every command, and said once. */
function flagsOf(command: Command, root: boolean): string[] {
  const own = command.options.map((option) => option.long ?? '');
  return root ? [...own, '--help'] : own;
}

function usageOf(argument: Argument): string {
  const word = argument.variadic ? `${argument.name()}...` : argument.name();
  return argument.required ? `<${word}>` : `[${word}]`;
}
