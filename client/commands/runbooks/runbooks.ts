import type { Declare } from '../../declare-command.ts';

export const declareRunbooks: Declare = (parent) => {
  parent
    .command('runbooks')
    .summary('List the runbooks and what they do')
    .description(
      "List the built-in runbooks and what each one does. You rarely have to choose one, because `cpr rescue` and `cpr recover` select the runbook from the diagnosis.\n\nWith a cluster name, also list the custom runbooks that the cluster's worker has loaded.",
    )
    .argument('[cluster]', 'Cluster name from the inventory')
    .examples(
      ['cpr runbooks', 'List the built-in runbooks'],
      ['cpr runbooks prod-eu-1', "Include the custom runbooks of a cluster's worker"],
    )
    .handle(async (context, cluster: string | undefined) => {
      const { listRunbooks } = await import('./list-runbooks.ts');
      return listRunbooks(context, cluster);
    });
};
