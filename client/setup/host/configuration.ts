import { dirname, join } from 'node:path';
import { mustRun, run } from '../../../lib/process.ts';
import { setupRefused } from '../error.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { deployFile, managedFile } from './files.ts';
import {
  DEFAULT_METRICS,
  DEFAULT_TEMPORAL_PORT,
  paths,
  TEMPORAL_USER,
  temporalPorts,
  units,
} from './layout.ts';
import { type Settings, sharedAccess } from './settings.ts';

/** Creates the services' users, and /etc/cpr. */
export async function userSteps(): Promise<Step[]> {
  const users = ['cpr', 'cpr-serve', TEMPORAL_USER];
  const what = `users ${users.join(', ')}`;
  const accounts = await run(['getent', 'passwd', ...users]);
  const person = accounts.stdout.split('\n').find((line) => line !== '' && !/\/(nologin|false)$/.test(line));
  if (person)
    throw setupRefused(
      `The existing user ${person.split(':')[0]} can log in, and would get access to Temporal.`,
      'Rename that user and its group. If it is meant for the services, set its shell to nologin.',
    );
  const directory = dirname(paths.inventory);
  const { code, stdout: access } = await run(['stat', '--format=%a %U %G', directory]);
  return [
    await managedFile({ path: paths.sysusers }, await deployFile('systemd/sysusers.conf')),
    await managedFile({ path: paths.tmpfiles }, await deployFile('systemd/tmpfiles.conf')),
    accounts.code === 0
      ? upToDate(what)
      : writeStep(what, false, [], async () => {
          await mustRun(['systemd-sysusers', paths.sysusers]);
        }),
    access.trim() === '2750 cpr cpr-serve'
      ? upToDate(directory)
      : writeStep(directory, code === 0, ['accessible only to the services'], async () => {
          await mustRun(['systemd-tmpfiles', '--create', paths.tmpfiles]);
        }),
  ];
}

/** `programs`: the absolute path of each command in the units, by its name. */
export function configurationSteps(
  { temporalPort, metrics }: Settings,
  programs: Record<'cpr' | 'postgres' | 'temporal-server', string>,
): Promise<Step[]> {
  const commands = Object.entries(programs).map(
    ([name, path]) => [`ExecStart=${name} `, `ExecStart=${path} `] as const,
  );
  const inUnits = { ...Object.fromEntries(commands), [DEFAULT_METRICS]: metrics };
  const temporalFile = async (name: string) =>
    withPorts(await deployFile(`temporal/${name}`), temporalPorts(temporalPort));
  return Promise.all([
    temporalFile('temporal.toml').then((text) => managedFile({ path: paths.profile, ...sharedAccess }, text)),
    ...['postgresql.conf', 'pg_hba.conf', 'production.yaml', 'dynamic.yaml'].map(async (name) =>
      managedFile({ path: join(paths.configuration, name) }, await temporalFile(name)),
    ),
    ...Object.values(units).map(async (unit) =>
      managedFile({ path: join(paths.units, unit) }, await deployFile(`systemd/${unit}`, inUnits)),
    ),
    deployFile('systemd/cpr-admin.sh', { '-- cpr ': `-- ${programs.cpr} ` }).then((text) =>
      managedFile({ path: paths.admin, mode: 0o755 }, text),
    ),
  ]);
}

/** Replaces Temporal's default ports. */
export function withPorts(text: string, ports: readonly number[]): string {
  return text.replaceAll(/\b\d{4}\b/g, (number) =>
    String(ports[Number(number) - DEFAULT_TEMPORAL_PORT] ?? number),
  );
}
