import type { Declare } from '../../declare-command.ts';
import type { ServeOptions } from './run-worker.ts';

export const declareWorker: Declare = (parent) => {
  parent
    .command('worker')
    .summary('Run a cpr worker')
    .description(
      'Run a worker in the foreground, with JSON logs on stdout. The worker executes the workflows and connects to the clusters in its inventory. Run it outside the control planes that it recovers.\n\nCtrl-C or SIGTERM shuts it down gracefully. Recoveries continue where they left off when a worker is running again.',
    )
    .option('--cluster <name...>', 'Serve only these clusters from the inventory')
    .option(
      '--task-queue <name...>',
      'Serve only the clusters whose taskQueue in the inventory has one of these names',
    )
    .option('--metrics <host:port>', 'Listen address for /metrics and /healthz')
    .examples(
      ['cpr worker', 'Serve all clusters in the inventory'],
      ['cpr --profile prod worker --cluster prod-eu-1', 'Serve one cluster, using the prod Temporal profile'],
      ['cpr worker --task-queue europe', 'Serve the clusters that share a task queue'],
    )
    .handle(async (context, options: ServeOptions) => {
      const { serveInventory } = await import('./run-worker.ts');
      await serveInventory(context, options);
    });
};
