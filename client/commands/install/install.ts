import { Option } from 'commander';
import type { Declare } from '../../declare-command.ts';
import { asFailure } from '../setup/setup.ts';
import type { InstallOptions } from './run-install.ts';

export const declareInstall: Declare = (parent) => {
  parent
    .command('install')
    .summary('Install or upgrade the services on this host')
    .description(
      'Install PostgreSQL, Temporal, the worker and the approval page as systemd services, with certificates that are renewed automatically. Run it as root on a host that is not one of the masters.\n\nThe command shows its changes and asks for confirmation. It does not change other databases, an existing inventory, or an installation that was made by hand.\n\nThe services run this copy of cpr, so unpack the archive as root in /usr/local/lib first. Run the command again to upgrade to a new version, or to continue after an interruption. See `cpr explain systemd` for the guide.',
    )
    .option(
      '--url <url>',
      "Address of the approval page in a new inventory (default: this host's name and port 8443)",
    )
    .option(
      '--temporal-from <path>',
      "Temporal's release archive, or a directory with your own build (default: download the archive)",
    )
    .option(
      '--temporal-port <port>',
      "First of Temporal's nine loopback ports (default: keep the setting, or 7233)",
    )
    .option(
      '--metrics <ip:port>',
      "Address of the worker's metrics (default: keep the setting, or 127.0.0.1:9464)",
    )
    .addOption(
      new Option(
        '--renew-certificates',
        'Only renew the certificates that are due, as the daily timer does',
      ).conflicts(['url', 'temporalFrom', 'temporalPort', 'metrics']),
    )
    .option('--dry-run', 'Show the changes without applying them')
    .option('--yes', 'Do not prompt for confirmation')
    .examples(
      ['cpr install --url https://cpr.example.com:8443', 'Install the services'],
      ['cpr install --dry-run', 'Preview the changes'],
      ['cpr install --temporal-from temporal.tar.gz', 'Install without internet access'],
    )
    .handle(async (context, options: InstallOptions) => {
      const { runInstall } = await import('./run-install.ts');
      return runInstall(context, options).catch((error: unknown) => {
        throw asFailure(error);
      });
    });
};
