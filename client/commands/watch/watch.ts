import type { Declare } from '../../declare-command.ts';

export const declareWatch: Declare = (parent) => {
  parent
    .command('watch')
    .summary('Follow a recovery live')
    .description(
      "Follow a cluster's recovery until it finishes, showing its steps, its events and what it is waiting for. Ctrl-C stops watching; the recovery continues.",
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .examples(
      ['cpr watch prod-eu-1', 'Follow the recovery until it finishes'],
      ['cpr watch prod-eu-1 -o json', 'Print one line of JSON for each change'],
    )
    .handle(async (context, cluster: string) => {
      const { watchRecovery } = await import('./watch-recovery.ts');
      return watchRecovery(context, cluster);
    });
};
