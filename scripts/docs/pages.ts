import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { type PracticeFault, practiceFaults } from '../../activities/simulator/faults.ts';
import { exitCodeMeanings } from '../../client/exit-codes.ts';
import { buildProgram } from '../../client/program.ts';
import { findings } from '../../domain/diagnosis/finding.ts';
import { platformRefusals } from '../../domain/run/decide.ts';
import { activityErrorTypes } from '../../domain/run/error-types.ts';
import { commonRefusals } from '../../domain/run/refusals.ts';
import { scriptedRefusals } from '../../domain/run/scripted/decide.ts';
import { stepsOf } from '../../domain/run/scripted/structure.ts';
import { runbooks } from '../../domain/runbooks/index.ts';
import { messageOf } from '../../domain/text.ts';
import { type Fault, faultsOf } from '../../lab/faults/index.ts';
import { MASTERS } from '../../lab/settings.ts';
import { createGauges } from '../../worker/metrics/gauges.ts';
import { workflowMetrics } from '../../workflows/temporal/metrics.ts';
import { code, fillRegions, type Region, requireSame, table } from './markdown.ts';
import { optionRegions } from './options.ts';
import { stepsTable } from './steps.ts';

interface Page {
  /** Relative to docs/. */
  file: string;
  regions: Record<string, Region>;
  /** The commands or one-word names that each need a section, which a person writes. */
  sections?: string[];
}

/** The pages that differ from the code, with their new text. Throws if a page needs text that cannot be generated. */
export async function stalePages(): Promise<{ path: string; text: string }[]> {
  const pages = [
    commandsPage(),
    findingsPage(),
    refusalsPage(),
    errorsPage(),
    ...runbookPages(),
    await metricsPage(),
    practicePage(),
    ...labPages(),
  ];
  return pages.flatMap(({ file, regions, sections }) => {
    const path = join(import.meta.dirname, '../../docs', file);
    try {
      const current = readFileSync(path, 'utf8');
      const headings = current.match(/(?<=^## )(?:\w+|cpr .*)$/gm) ?? [];
      if (sections) requireSame(headings, sections, (name) => `the section "## ${name}"`);
      const text = fillRegions(current, regions);
      return text === current ? [] : { path, text };
    } catch (error) {
      throw new Error(`docs/${file}: ${messageOf(error)}`, { cause: error });
    }
  });
}

function commandsPage(): Page {
  const program = buildProgram(async () => {});
  const commands = new Map(withSubcommands(program, 'cpr'));
  const regions = {
    'exit codes': () => table(['Code', 'Meaning'], Object.entries(exitCodeMeanings)),
    ...optionRegions(commands),
  };
  return { file: 'commands.md', regions, sections: [...commands.keys()].slice(1) };
}

function withSubcommands(command: Command, name: string): [string, Command][] {
  const below = command.commands.flatMap((child) => withSubcommands(child, `${name} ${child.name()}`));
  return [[name, command], ...below];
}

/** A page with a section for each name, and an alphabetical index of them. */
function indexedPage(file: string, header: string[], rows: (readonly [name: string, text: string])[]): Page {
  const index = rows
    .toSorted(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([name, text]) => [`[${name}](#${name.toLowerCase()})`, text]);
  return { file, regions: { index: () => table(header, index) }, sections: rows.map(([name]) => name) };
}

function findingsPage(): Page {
  const rows = Object.entries(findings).map(
    ([name, { headline }]) =>
      [name, [headline].flat().join('; or ').replaceAll('NODE', code('<node>'))] as const,
  );
  return indexedPage('findings.md', ['Finding', 'Default headline'], rows);
}

function refusalsPage(): Page {
  const reasons = new Set(
    [platformRefusals, scriptedRefusals, ...runbooks.map(({ refusals }) => refusals)].flatMap(Object.keys),
  );
  const rows = [...reasons].map((reason) => {
    const names = runbooks.filter(({ refusals }) => reason in refusals).map(({ name }) => name);
    // Runbooks include the common refusals as a whole, so a list would name some that never give this one.
    const isShared = reason in platformRefusals || reason in commonRefusals || names.length > 1;
    return [reason, isShared ? 'Shared' : (names[0] ?? 'Custom runbooks')] as const;
  });
  return indexedPage('refusals.md', ['Refusal', 'Runbook'], rows);
}

function errorsPage(): Page {
  const rows = Object.entries(activityErrorTypes).map(
    ([name, { retryable }]) => [name, retryable ? 'Yes' : 'No'] as const,
  );
  return indexedPage('errors.md', ['Error', 'Retried automatically'], rows);
}

function runbookPages(): Page[] {
  return runbooks.map(({ name, steps, definition }) => ({
    file: `runbooks/${name.replaceAll(/\B[A-Z]/g, '-$&').toLowerCase()}.md`,
    // KubeletAuthRecovery has no single order: each strategy has its own.
    regions: {
      steps: (current) =>
        stepsTable(definition ? stepsOf(definition) : steps, current, {
          keepOrder: name === 'KubeletAuthRecovery',
        }),
    },
  }));
}

async function metricsPage(): Promise<Page> {
  const scraped = await createGauges()(undefined, false);
  const gauges = [...scraped.matchAll(/^# HELP (cpr_\w+) (.*)$/gm)].map((match) => match.slice(1));
  const rows = [...gauges, ...Object.entries(workflowMetrics)].map(([name = '', help = '']) => [
    code(name),
    help,
  ]);
  return { file: 'operation.md', regions: { metrics: () => table(['Metric', 'Meaning'], rows) } };
}

function practicePage(): Page {
  const faults = Object.entries<PracticeFault>(practiceFaults);
  const rows = faults.map(([name, { runbook = 'None', sentence }]) => [code(name), runbook, sentence]);
  return { file: 'practice.md', regions: { faults: () => table(['Fault', 'Runbook', 'Description'], rows) } };
}

function labPages(): Page[] {
  const single = faultsOf({ platform: 'kubeadm', masters: MASTERS.slice(0, 1) });
  const others = faultsOf({ platform: 'kubeadm', masters: MASTERS }).filter(
    (fault) => !single.includes(fault),
  );
  const common = faultsOf({ platform: 'main', masters: MASTERS });
  const onCrio = faultsOf({ platform: 'main', masters: MASTERS, runtime: 'cri-o' }).filter(
    (fault) => !common.includes(fault),
  );
  return [
    { file: 'lab.md', regions: { faults: faultsRegion(common), 'faults with CRI-O': faultsRegion(onCrio) } },
    {
      file: 'lab-kubeadm.md',
      regions: { faults: faultsRegion(single), 'three masters': faultsRegion(others) },
    },
  ];
}

function faultsRegion(faults: readonly Fault[]): Region {
  const rows = faults.map(({ name, sentence }) => [code(name), sentence]);
  return () => table(['Fault', 'Description'], rows);
}
