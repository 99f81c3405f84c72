import type { Declare } from '../../declare-command.ts';
import { addStartOptions } from '../../runs/start-options.ts';
import { addDifferenceOptions } from './difference-options.ts';
import { addParameterOption } from './parameter-options.ts';
import { addReplaceOptions } from './replace-options.ts';
import { addRestoreOptions } from './restore-options.ts';
import type { RecoverOptions } from './start-recovery.ts';
import { addSupersedeOptions } from './supersede-options.ts';

export const declareRecover: Declare = (parent) => {
  const command = parent
    .command('recover')
    .summary('Plan a recovery and request approval')
    .description(
      'Start a recovery of a cluster, or join the open one. The recovery inspects the cluster, makes a plan and waits for approval. Nothing is changed until the plan is approved.\n\nThe command returns when the recovery is waiting for approval (exit code 6) or is refused (exit code 5). With --wait, it follows the recovery until it finishes.',
    )
    .argument('<cluster>', 'Cluster name from the inventory');
  addStartOptions(command, 'Node to recover (default: the affected node)').option(
    '--runbook <name>',
    'Built-in or custom runbook to start, such as EtcdRecovery (default: based on the diagnosis)',
  );
  addParameterOption(command).option(
    '--break-glass',
    'If a kubelet cannot authenticate and no safer repair works, propose giving it cluster-admin rights (system:masters) temporarily. This requires two approvers',
  );
  addReplaceOptions(addSupersedeOptions(command)).option(
    '--host-key <fingerprint>',
    'Trust the new machine if its SSH host key has this fingerprint (SHA256:…), which you have read on its console',
  );
  addDifferenceOptions(addRestoreOptions(command))
    .examples(
      ['cpr recover prod-eu-1', 'Start a recovery and show its plan for approval'],
      ['cpr recover prod-eu-1 --dry-run', 'Show the plan only'],
      [
        'cpr recover prod-eu-1 --node master-1 --wait',
        'Recover master-1 and follow the recovery until it finishes',
      ],
      ['cpr recover prod-eu-1 --runbook EtcdRecovery', 'Use a specific runbook, regardless of the diagnosis'],
      ['cpr recover prod-eu-1 --runbook FreeDisk --param days=7', 'Start a custom runbook with a parameter'],
      [
        'cpr recover prod-eu-1 --replace master-2 --with 10.0.0.24',
        'Replace a dead master with a blank machine',
      ],
      [
        'cpr recover prod-eu-1 --way snapshot --dry-run',
        'Show what restoring the latest snapshot would lose',
      ],
      [
        "cpr recover prod-eu-1 --node master-2 --supersede --reason 'wrong node'",
        'Replace a recovery that is waiting for approval',
      ],
    )
    .handle(async (context, cluster: string, options: RecoverOptions) => {
      const { startRecovery } = await import('./start-recovery.ts');
      return startRecovery(context, cluster, options);
    });
};
