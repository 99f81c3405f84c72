import type { Declare } from '../../declare-command.ts';

export const declareNotify: Declare = (parent) => {
  parent
    .command('notify')
    .summary('List or test notification targets')
    .description(
      'List the targets that are notified of critical findings and recoveries, and any failed deliveries.\n\nWith --test, the worker sends each target a test notification in the same way as a real one.',
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .option('--test', 'Send a test notification and wait for delivery')
    .examples(
      ['cpr notify prod-eu-1', 'List the notification targets'],
      ['cpr notify prod-eu-1 --test', 'Send a test notification to each target'],
    )
    .handle(async (context, cluster: string, options: { test?: boolean }) => {
      const { runNotify } = await import('./run-notify.ts');
      return runNotify(context, cluster, options);
    });
};
