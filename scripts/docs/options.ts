import type { Command } from 'commander';
import { listOf } from '../../domain/text.ts';
import { code, fromPlainText, type Region, table } from './markdown.ts';

interface Row {
  flag: string;
  cells: [flags: string, description: string];
}

/** Options that have their own section, by its heading. Their text is taken from the command `of`. */
const sharedOptions = {
  'SSH options': { of: 'cpr rescue', flags: ['--identity', '--ssh-config', '--jump', '--port'] },
  'Request options': { of: 'cpr recover', flags: ['--by', '--wait', '--timeout'] },
  'Supersede options': { of: 'cpr recover', flags: ['--supersede', '--reason', '--key'] },
  'Replacement options': { of: 'cpr recover', flags: ['--replace', '--with', '--host-key'] },
  'Quorum loss options': {
    of: 'cpr recover',
    flags: ['--way', '--snapshot', '--intact', '--set-back', '--off'],
  },
  'Rollback options': { of: 'cpr recover', flags: ['--keep', '--revert'] },
  'Decision options': {
    of: 'cpr reject',
    flags: ['--reason', '--by', '--key', '--expires', '--print', '--from'],
  },
  'Storage options': { of: 'cpr snapshots fetch', flags: ['--run', '--from', '--endpoint', '--region'] },
};

/**
 * The options of each command, and a table for each group of shared options. A command links to a group only for the
 * options whose text is identical, because the same flag can mean something else in another command.
 */
export function optionRegions(commands: ReadonlyMap<string, Command>): Record<string, Region> {
  const groups = Object.entries(sharedOptions).map(([title, { of, flags }]) => {
    const rows = rowsOf(commands.get(of)!).filter(({ flag }) => flags.includes(flag));
    if (rows.length !== flags.length) throw new Error(`${of} no longer has all of ${flags.join(', ')}`);
    return { title, rows };
  });
  const regions = groups.map(({ title, rows }) => [title, () => tableOf(rows)]);
  for (const [name, command] of commands) {
    const rows = rowsOf(command);
    if (rows.length > 0) regions.push([`${name} options`, () => describeOptions(rows, groups)]);
  }
  return Object.fromEntries(regions);
}

function describeOptions(rows: Row[], groups: { title: string; rows: Row[] }[]): string {
  const titleOf = ({ cells }: Row) =>
    groups.find((group) => group.rows.some((row) => row.cells.join() === cells.join()))?.title;
  const own = rows.filter((row) => titleOf(row) === undefined);
  const links = [...Map.groupBy(rows, titleOf)].flatMap(([title, shared]) => {
    if (title === undefined) return [];
    const flags = listOf(shared.map(({ flag }) => code(flag)));
    return `- [${title}](#${title.toLowerCase().replaceAll(' ', '-')}): ${flags}`;
  });
  const parts = own.length > 0 ? [tableOf(own)] : [];
  if (links.length > 0)
    parts.push(`It ${own.length > 0 ? 'also ' : ''}takes these shared options:`, links.join('\n'));
  return parts.join('\n\n');
}

function tableOf(rows: Row[]): string {
  const cells = rows.map((row) => row.cells);
  return table(['Option', 'Description'], cells);
}

/** `--help` is listed once, with the global options. */
function rowsOf(command: Command): Row[] {
  const help = command.createHelp();
  return help
    .visibleOptions(command)
    .filter(({ long }) => long !== '--help' || !command.parent)
    .map((option) => ({
      flag: option.long ?? option.flags,
      cells: [
        code(option.flags),
        `${fromPlainText(help.optionDescription(option))}${option.mandatory ? ' (required)' : ''}`,
      ],
    }));
}
