import type { Declare } from '../../declare-command.ts';

export const declareStatus: Declare = (parent) => {
  parent
    .command('status')
    .summary('Show cluster or recovery status')
    .description(
      'Without an argument, list all clusters, most severe first, with their latest health check result and any action needed from you. With more than 25 clusters, the list leaves out healthy clusters and shows only five clusters for each cause. Use -o wide to list all of them.\n\nWith a cluster name, show its masters and etcd quorum as of the latest health check, and its latest recovery: the plan, the steps and what it is waiting for. It exits with 6 if the recovery needs your action, and with 3 if the recovery has ended without repairing a critical fault.',
    )
    .argument('[cluster]', 'Cluster name from the inventory')
    .examples(
      ['cpr status', 'List all clusters and see which need attention'],
      ['cpr status prod-eu-1', 'Show the latest recovery (exits with 6 if it needs your action)'],
    )
    .handle(async (context, cluster: string | undefined) => {
      const { statusOfAll, statusOfOne } = await import('./show-status.ts');
      return cluster === undefined ? statusOfAll(context) : statusOfOne(context, cluster);
    });
};
