import type { Declare } from '../../declare-command.ts';

export const declareNotify: Declare = (parent) => {
  parent
    .command('notify')
    .summary('List or test notification targets')
    .description(
      'List the targets that are notified when a cluster has a critical finding, and when its recovery needs approval, is blocked or finishes. Also show failed deliveries, including those that are still being retried.\n\nWith --test, the worker sends each target a test notification in the same way as a real one.',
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
