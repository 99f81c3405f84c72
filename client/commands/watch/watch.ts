import { type Declare, examples } from '../../declare-command.ts';

export const declareWatch: Declare = (parent, withContext) => {
  parent
    .command('watch')
    .summary('Follow a recovery live')
    .description(
      "Follow a cluster's recovery until it finishes, showing its steps, its events and what it is waiting for. Ctrl-C stops watching; the recovery continues.",
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .addHelpText(
      'after',
      examples(
        ['cpr watch prod-eu-1', 'Follow the recovery until it finishes'],
        ['cpr watch prod-eu-1 -o json', 'Print one line of JSON for each change'],
      ),
    )
    .action(
      withContext(async (context, cluster: string) => {
        const { watchRecovery } = await import('./watch-recovery.ts');
        return watchRecovery(context, cluster);
      }),
    );
};
