import { type Declare, examples } from '../../declare-command.ts';
import { addStartOptions } from '../../runs/start-options.ts';
import { addRestoreOptions } from './restore-options.ts';
import type { RecoverOptions } from './start-recovery.ts';

export const declareRecover: Declare = (parent, withContext) => {
  const command = parent
    .command('recover')
    .summary('start the runbook that fits; it stops at its gate')
    .description(
      'Starts the recovery of a cluster, or joins the one that is open. The recovery looks at the cluster, makes a plan and waits at its gate: nothing is changed before the plan is approved. This command follows it to the gate (exit code 6), to a refusal (5), or with --wait to its end.',
    )
    .argument('<cluster>', 'cluster of the inventory');
  addStartOptions(command, 'node to recover (default: the affected one)')
    .option('--runbook <name>', 'runbook to start, such as EtcdRecovery (default: the one that fits)')
    .option(
      '--break-glass',
      'if nothing safer works, propose to give the kubelet cluster-admin (system:masters) temporarily; two people must approve',
    )
    .option('--supersede', 'end the open recovery first, if it waits at its gate and has changed nothing')
    .option('--reason <text>', 'with --supersede: why; goes into the report of the recovery that ends')
    .option('--key <file>', 'with --supersede, where approvals are signed: as for `cpr abort`');
  addRestoreOptions(command)
    .addHelpText(
      'after',
      examples(
        ['cpr recover prod-eu-1', 'start it, show the plan and how to approve it'],
        ['cpr recover prod-eu-1 --dry-run', 'only show the plan'],
        ['cpr recover prod-eu-1 --node master-1 --wait', 'and follow it to its end'],
        ['cpr recover prod-eu-1 --runbook EtcdRecovery', 'this runbook, whatever is wrong'],
        [
          'cpr recover prod-eu-1 --way snapshot --dry-run',
          'what a restore of the newest snapshot would lose',
        ],
        [
          "cpr recover prod-eu-1 --node master-2 --supersede --reason 'wrong node'",
          'instead of the one that waits',
        ],
      ),
    )
    .action(
      withContext(async (context, cluster: string, options: RecoverOptions) => {
        const { startRecovery } = await import('./start-recovery.ts');
        return startRecovery(context, cluster, options);
      }),
    );
};
