import { type Declare, durationOption, parseDurationArgument } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import type { SetupError } from '../../setup/error.ts';
import type { SetupOptions } from './options.ts';

const everyOption = () =>
  durationOption(
    '--every <duration>',
    'Health check interval (default: the current interval, or 5m)',
    undefined,
    '10s',
  );

/** Validates a duration but returns it unparsed, so that the inventory contains it as the user wrote it. */
function asWritten(duration: string): string {
  parseDurationArgument(duration, '1m');
  return duration;
}

export const declareSetup: Declare = (parent) => {
  parent
    .command('setup')
    .summary('Set up health checks, backups and access for a healthy cluster')
    .description(
      "Set up cpr for a cluster. This requires an admin kubeconfig, which is used once and never stored.\n\nThe command discovers the platform (OpenShift or kubeadm) and the masters, shows the account and roles that it will create, and asks for confirmation. It then writes a kubeconfig for the account, an SSH configuration with the nodes' host keys, and the cluster's inventory entry, and schedules the health check. It also offers to schedule etcd backups, to create their encryption key, and to record the masters' configuration.\n\nRun it again to apply changes or to continue after an interruption.",
    )
    .argument('<cluster>', 'Name for the cluster, such as prod-eu-1')
    .optionsGroup('Access options:')
    .option('--kubeconfig <file>', 'Admin kubeconfig (default: KUBECONFIG, ~/.kube/config)')
    .option('--context <name>', 'Kubeconfig context (default: the current context)')
    .option('--identity <file>', 'SSH private key for the masters (default: chosen by ssh)')
    .option('--user <name>', 'SSH user with sudo access on the masters (default: core)')
    .option('--jump <host>', 'Jump host for the masters, as in `ssh -J`')
    .optionsGroup('Backup options:')
    .option(
      '--backup-every <duration>',
      'Schedule etcd backups at this interval, such as 6h (default: keep the current interval, or ask)',
      asWritten,
    )
    .option(
      '--backup-key <key>',
      'Key that encrypts backups: an age public key, or a key file, which is created if it does not exist (default: the current key, or ./<cluster>.age-key)',
    )
    .option('--new-backup-key', 'Allow creating a key although the cluster may already have backups')
    .option('--backup-bucket <url>', 'Store backups in s3://BUCKET/PREFIX (default: keep the setting)')
    .option(
      '--s3-endpoint <url>',
      'S3 endpoint of the backup bucket (default: AWS_ENDPOINT_URL, or Amazon S3)',
    )
    .option('--s3-region <name>', 'Region of the backup bucket')
    .option(
      '--s3-credentials <file>',
      "AWS credentials file for the backup bucket (default: the worker's environment)",
    )
    .optionsGroup('Options:')
    .addOption(everyOption())
    .option(
      '--record-configuration',
      "Record each master's last known good configuration (default: ask for a new cluster, or keep the setting)",
    )
    .option('--dry-run', 'Show the changes without applying them')
    .option('--yes', 'Do not prompt for confirmation')
    .option(
      '--remove',
      'Remove what setup created, but keep the backups, their key and the recorded configuration. This is refused during a recovery or a temporary override',
    )
    .examples(
      ['cpr setup prod-eu-1 --kubeconfig admin.kubeconfig', 'Set up a cluster'],
      ['cpr setup prod-eu-1 --backup-every 6h', 'Also schedule encrypted etcd backups'],
      ['cpr setup prod-eu-1 --dry-run', 'Preview the changes'],
      ['cpr setup prod-eu-1 --remove', 'Remove everything that setup created'],
    )
    .handle(async (context, cluster: string, options: SetupOptions) => {
      const run = options.remove
        ? (await import('./run-removal.ts')).runRemoval
        : (await import('./run-setup.ts')).runSetup;
      return run(context, cluster, options).catch((error: unknown) => {
        throw asFailure(error);
      });
    });
};

/** Converts errors from `client/setup/` and from the cluster API into command failures. */
export function asFailure(error: unknown): unknown {
  const { name, message, type } = error as { name?: string; message: string; type?: string };
  if (name === 'SetupError') {
    const { kind, where, next } = error as SetupError;
    return failure(kind === 'refused' ? 'SetupRefused' : 'SetupFailed', {
      what: message,
      where,
      next,
      cause: error,
    });
  }
  if (type === 'ApiForbidden') {
    return failure('NotAuthorized', {
      what: `The cluster denied the request: ${message}`,
      next: 'Setup requires cluster-admin permissions. Pass an admin kubeconfig with --kubeconfig. If its certificate has expired, run `cpr rescue user@master` first.',
      cause: error,
    });
  }
  if (name === 'ApplicationFailure' || (error as { status?: number }).status !== undefined) {
    return failure('SetupFailed', {
      what: `Cluster API request failed: ${message}`,
      next: 'No step was left partially applied. Run the command again when the API responds. If the cluster is down, repair it over SSH first: `cpr rescue user@master`.',
      cause: error,
    });
  }
  return error;
}
