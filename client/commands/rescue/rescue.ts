import { Option } from 'commander';
import { type CprCommand, type Declare, durationOption } from '../../declare-command.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/diagnosis-time.ts';
import { addDifferenceOptions } from '../recover/difference-options.ts';
import { addReplaceOptions } from '../recover/replace-options.ts';
import { addRestoreOptions } from '../recover/restore-options.ts';
import { addRebuildOptions, addSshOptions, type RescueOptions, resolutions } from './options.ts';

export const declareRescue: Declare = (parent) => {
  const command = parent
    .command('rescue')
    .summary('Repair a broken cluster now, with only SSH access')
    .description(
      'Diagnose and repair a cluster that is not set up for cpr. You need only SSH access and sudo on the masters. You do not need an inventory, a kubeconfig, a working API or a Temporal server.\n\nThe command finds the other masters, diagnoses the cluster, shows a plan and asks for approval. It repairs one fault after another, until the cluster is healthy or no runbook applies. After an interruption, run the same command to resume.\n\nMost rescues need only the common options and the SSH options.\nSee `cpr explain rescue` for the guide.',
    )
    .argument('[hosts...]', 'One or more masters, as [user@]host');
  for (const addGroup of [
    addCommonOptions,
    addSshOptions,
    addUnattendedOptions,
    addRepairOptions,
    addReplaceOptions,
    addRestoreOptions,
    addDifferenceOptions,
    addRebuildOptions,
    addOtherOptions,
  ])
    addGroup(command);
  command
    .examples(
      ['cpr rescue ubuntu@10.0.0.11', 'Repair the cluster that this master belongs to'],
      ['cpr rescue -i ~/.ssh/prod -J bastion core@master-0', 'Use a key and a jump host'],
      ['cpr rescue --local', 'Run on the master itself'],
      ['cpr rescue master-0 --dry-run', 'Show the plan and its digest, and change nothing'],
      ['cpr rescue master-0 --digest 3f9a0b12c4d5', 'Approve exactly that plan, without a prompt'],
      [
        'cpr rescue master-0 --replace master-2 --with new-host',
        'Replace a dead master with a blank machine',
      ],
      [
        'cpr rescue new-host --from s3://backups/etcd --backup-key prod.age-key',
        'Rebuild the control plane after losing every master',
      ],
      ['cpr rescue --prepare', 'Before an outage, download what a repair needs'],
    )
    .handle(async (context, hosts: string[], options: RescueOptions) => {
      if (options.prepare) return (await import('./prepare.ts')).prepareRescue(context, hosts);
      const { runRescue } = await import('./run-rescue.ts');
      return runRescue(context, hosts, options);
    });
};

function addCommonOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('Common options:')
    .addOption(
      new Option(
        '--dry-run',
        'Show the next plan and its digest (a checksum for --digest), and change nothing',
      ).conflicts(['digest', 'resolve', 'takeOver', 'saveKubeconfig']),
    )
    .option('--local', 'Rescue the cluster of this machine, which must be one of its masters')
    .addOption(
      durationOption(
        '--timeout <duration>',
        'Time limit of each diagnosis. Raise it if the masters are slow, which also raises the other time limits',
        `${DIAGNOSIS_MINUTES}m`,
      ),
    );
}

function addUnattendedOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('Options for scripts and interrupted repairs:')
    .option(
      '--digest <hex>',
      'Approve without a prompt, but only the plan for which an earlier --dry-run printed this digest',
    )
    .addOption(
      new Option(
        '--resolve <action>',
        'After a failed step or an interruption, retry or skip the step, abort the repair and roll back what is possible, or discard the repair without a rollback',
      ).choices(resolutions),
    )
    .option(
      '--take-over',
      'Proceed although an interrupted recovery has left its lock on the masters. That recovery can then never continue',
    );
}

function addRepairOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('Options that change the choice of repair:')
    .option(
      '--runbook <name>',
      'Procedure for the first repair, from the list that `cpr runbooks` prints (default: based on the diagnosis)',
    )
    .option('--node <name>', 'Node to repair first (default: the affected node)')
    .option(
      '--break-glass',
      'If a kubelet cannot authenticate and no safer repair works, propose giving it cluster-admin rights temporarily',
    )
    .addOption(
      durationOption(
        '--confirmation-wait <duration>',
        'How long an etcd fault must last before a plan is made (default: 2m to 10m, depending on the fault)',
        undefined,
        '10s',
      ),
    );
}

function addOtherOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('Other options:')
    .option(
      '--name <cluster>',
      'Name of the cluster in the output and the report (default: from its kubeconfig)',
    )
    .option(
      '--save-kubeconfig <file>',
      'Save an admin kubeconfig from the masters to this file, and repair nothing',
    )
    .option('--prepare', 'Only download the Temporal server that a repair needs, for later use offline')
    .helpOption('-h, --help', 'Show help');
}
