import { InvalidArgumentError } from 'commander';
import type { Declare } from '../../declare-command.ts';
import type { RunFilter } from '../../gateway.ts';

export const declareRuns: Declare = (parent) => {
  parent
    .command('runs')
    .summary('List open and past recoveries')
    .description(
      'List the recoveries that Temporal retains, newest first, for one cluster or for all. This needs no worker.',
    )
    .argument('[cluster]', 'Cluster name from the inventory (default: all clusters)')
    .option('--open', 'List only open recoveries')
    .option('--runbook <name>', 'List only recoveries with this runbook')
    .option('--limit <count>', 'Maximum number of recoveries', parseLimit, 20)
    .examples(
      ['cpr runs', 'List the latest recoveries of all clusters'],
      ['cpr runs --open', 'List the recoveries that have not finished'],
      ['cpr runs prod-eu-1 --limit 100 -o json', 'Print the history of one cluster as JSON'],
    )
    .handle(async (context, cluster: string | undefined, options: RunFilter) => {
      const { showRuns } = await import('./show-runs.ts');
      await showRuns(context, { ...options, cluster });
    });
};

function parseLimit(written: string): number {
  if (/^[1-9]\d{0,5}$/.test(written)) return Number(written);
  throw new InvalidArgumentError('Expected a whole number from 1 to 999999.');
}
