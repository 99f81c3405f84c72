import { type Declare, durationOption, examples } from '../../declare-command.ts';
import type { SetupOptions } from './options.ts';

const everyOption = () =>
  durationOption(
    '--every <duration>',
    'how often the health check looks (default: as it is, or 5m)',
    undefined,
    '10s',
  );

export const declareSetup: Declare = (parent, withContext) => {
  parent
    .command('setup')
    .summary('set cpr up for a cluster, or change what differs')
    .description(
      "Sets cpr up for a cluster with an administrator's kubeconfig, which is used once and kept nowhere. It finds the masters, shows the account and the roles that it will make, and asks. Then it writes a kubeconfig for that account, an ssh configuration with the nodes' host keys, and the cluster's entry in the inventory, and schedules the health check. Run it again to change what differs, or to go on after an interruption.",
    )
    .argument('<cluster>', 'name for the cluster, such as prod-eu-1')
    .option('--kubeconfig <file>', "an administrator's kubeconfig (default: KUBECONFIG, ~/.kube/config)")
    .option('--context <name>', 'context in it (default: its current one)')
    .option('--identity <file>', 'private SSH key for the masters (default: as ssh chooses)')
    .option('--user <name>', 'user on the masters who may run sudo (default: core)')
    .option('--jump <host>', 'jump host to the masters, as for `ssh -J`')
    .addOption(everyOption())
    .option('--dry-run', 'show what would be done; change nothing')
    .option('--yes', 'do not ask')
    .option('--remove', 'take everything away again; refused while a recovery or a lease is open')
    .addHelpText(
      'after',
      examples(
        ['cpr setup prod-eu-1 --kubeconfig admin.kubeconfig', 'set it up'],
        ['cpr setup prod-eu-1 --dry-run', 'show what would be done'],
        ['cpr setup prod-eu-1 --remove', 'take it all away'],
      ),
    )
    .action(
      withContext(async (context, cluster: string, options: SetupOptions) => {
        if (options.remove) {
          const { runRemoval } = await import('./run-removal.ts');
          return runRemoval(context, cluster, options);
        }
        const { runSetup } = await import('./run-setup.ts');
        return runSetup(context, cluster, options);
      }),
    );
};
