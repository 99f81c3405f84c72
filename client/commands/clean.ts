import type { Declare } from '../declare-command.ts';
import { requireKnown } from '../inventory/require-known.ts';
import { addStartOptions, type StartOptions } from '../runs/start-options.ts';

export const declareClean: Declare = (parent) => {
  const command = parent
    .command('clean')
    .summary('Clean up after a terminated run')
    .description(
      'Start the Cleanup runbook to remove the leftovers of a terminated run: temporary overrides, paused MachineHealthChecks and NodeHealthChecks, temporary credentials, partially written files, and run directories with no recorded outcome.\n\nThe runbook plans one step for each leftover and waits for approval. Backups are kept. Unhealthy nodes are not changed: run `cpr recover` first.',
    )
    .argument('<cluster>', 'Cluster name from the inventory');
  addStartOptions(command, 'Master to clean up (default: the only master with leftovers)')
    .examples(
      ['cpr clean prod-eu-1', 'Start a cleanup and show its plan for approval'],
      ['cpr clean prod-eu-1 --dry-run', 'Show the plan only'],
    )
    .handle(async (context, cluster: string, options: StartOptions) => {
      await requireKnown(context, cluster, options.node);
      const { startRun } = await import('../runs/start-run.ts');
      return startRun(context, 'Cleanup', cluster, options);
    });
};
