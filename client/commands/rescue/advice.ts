import { shellCommand } from '../../../domain/shell.ts';
import { flagsOf } from '../../rescue/ssh/routes.ts';
import type { RescueOptions } from './options.ts';
import { DEFAULT_TIMEOUT_MS } from './slow-masters.ts';

/**
 * The commands that a rescue suggests to the user. Runbooks and findings suggest commands such as
 * `cpr recover`, which work only for a cluster that is set up, so a rescue replaces them with equivalents.
 */
export interface Advice {
  /** The `cpr rescue` command with the hosts and options that are needed to reach this cluster. */
  command: string;
  /** `command`, plus the options that determine the first plan. */
  planCommand: string;
  /** The command that resumes an unfinished repair. */
  resumeCommand: string;
  /** Whether `cpr diagnose` can reach this cluster, which also works while a repair is open. */
  canDiagnose: boolean;
  /** Replaces each suggested command in the text with its equivalent for this rescue. */
  inText: (text: string) => string;
  /**
   * Applies `inText` to every string in the data. Use it before rendering, because line wrapping can split a
   * command so that `inText` no longer recognizes it.
   */
  inData: <T>(data: T) => T;
}

export function adviceFor(cluster: string, hosts: string[], options: RescueOptions): Advice {
  const words = baseCommand(hosts, options);
  const command = shellCommand(words);
  const planCommand = shellCommand([...words, ...planFlags(options), ...backupFlags(options)]);
  const resumeCommand = shellCommand([...words, ...backupFlags(options)]);
  const dryRun = `${planCommand} --dry-run`;
  const diagnose = diagnoseCommand(hosts, options);
  // Any subcommand that is not listed here is replaced with `command`.
  const equivalents: Record<string, string> = {
    diagnose: diagnose ?? dryRun,
    status: dryRun,
    resolve: `${resumeCommand} --resolve`,
    abort: `${resumeCommand} --resolve abort`,
  };
  const suggested = suggestedCommandPattern(cluster);
  const inText = (text: string) =>
    text
      .replaceAll(suggested, (_, subcommand: string) => equivalents[subcommand] ?? command)
      // A rescue runs its own worker, and accepts neither --supersede nor --reason.
      .replaceAll('while a cpr worker is running', 'and run this command again')
      .replaceAll(/( --supersede)? --reason '…'/g, '');
  return {
    command,
    planCommand,
    resumeCommand,
    canDiagnose: diagnose !== undefined,
    inText,
    inData: <T>(data: T) =>
      JSON.parse(JSON.stringify(data), (_, value: unknown) =>
        typeof value === 'string' ? inText(value) : value,
      ) as T,
  };
}

/** Returns the words that every suggested `cpr rescue` command starts with. */
function baseCommand(hosts: string[], options: RescueOptions): string[] {
  const { local, confirmationWait, breakGlass } = options;
  const words = ['cpr', 'rescue'];
  if (local) words.push('--local');
  words.push(...hosts, ...flagsOf(options));
  if (confirmationWait !== undefined) words.push('--confirmation-wait', `${confirmationWait / 1000}s`);
  if (breakGlass) words.push('--break-glass');
  return [...words, ...timeoutFlags(options)];
}

/** Returns undefined unless the rescue names exactly one remote host, which is all that `cpr diagnose` accepts. */
function diagnoseCommand([host, another]: string[], options: RescueOptions): string | undefined {
  if (host === undefined || another || options.local) return undefined;
  const url = host.replace(/^(ssh:\/\/)?/, 'ssh://');
  return shellCommand(['cpr', 'diagnose', url, ...flagsOf(options), ...timeoutFlags(options)]);
}

/**
 * Matches a command that needs a cluster that is set up, with its cluster argument, and captures the
 * subcommand. `cpr diagnose ssh://…` does not match, because it works without setup.
 */
function suggestedCommandPattern(cluster: string): RegExp {
  const escapedName = cluster.replaceAll('.', String.raw`\.`);
  const clusterArgument = `(?:${escapedName}|<cluster>)(?![\\w-])`;
  const subcommand = `(diagnose(?!\\s+'?ssh:)|status|resolve|abort|recover|clean|approve|watch)`;
  return new RegExp(`cpr ${subcommand}\\b(?: ${clusterArgument})?`, 'g');
}

function timeoutFlags({ timeout = DEFAULT_TIMEOUT_MS }: RescueOptions): string[] {
  return timeout > DEFAULT_TIMEOUT_MS ? ['--timeout', `${Math.ceil(timeout / 60_000)}m`] : [];
}

function planFlags(options: RescueOptions): string[] {
  const { runbook, node, way, snapshot, intact, setBack, off, replace, keep, revert } = options;
  return asFlags({
    runbook,
    node,
    way,
    snapshot,
    intact,
    'set-back': setBack,
    off,
    replace,
    with: options.with,
    keep,
    revert,
  });
}

function backupFlags({ from, backupKey, name, run, endpoint, region }: RescueOptions): string[] {
  return from === undefined ? [] : asFlags({ from, 'backup-key': backupKey, name, run, endpoint, region });
}

/**
 * Returns the backup flags for `cpr setup` after a rebuild, so that backups keep the existing key and bucket.
 */
export function setupFlags({ rebuiltFrom, backupKey, endpoint, region }: RescueOptions): string[] {
  if (rebuiltFrom === undefined) return [];
  const bucket = rebuiltFrom.startsWith('s3://') && {
    'backup-bucket': rebuiltFrom,
    's3-endpoint': endpoint,
    's3-region': region,
  };
  return asFlags({ 'backup-every': '6h', 'backup-key': backupKey, ...bucket });
}

function asFlags(values: Record<string, string | string[] | undefined>): string[] {
  return Object.entries(values).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, String(value)],
  );
}
