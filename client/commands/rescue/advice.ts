import { shellCommand } from '../../../domain/shell.ts';
import { flagsOf } from '../../rescue/ssh/routes.ts';
import type { RescueOptions } from './options.ts';
import { DEFAULT_TIMEOUT_MS } from './slow-masters.ts';

/** Runbooks and findings suggest the commands of a cluster that is set up. These are their equivalents. */
export interface Advice {
  /** The command that reaches this cluster. */
  command: string;
  /** The same, with the options that determine the first plan. */
  planCommand: string;
  /** The command that resumes an unfinished repair. */
  resumeCommand: string;
  inText: (text: string) => string;
  /** For data that has yet to be wrapped into lines, which may split a command. */
  inData: <T>(data: T) => T;
}

export function adviceFor(cluster: string, hosts: string[], options: RescueOptions): Advice {
  const { local, confirmationWait, timeout = DEFAULT_TIMEOUT_MS } = options;
  const wait = confirmationWait === undefined ? [] : ['--confirmation-wait', `${confirmationWait / 1000}s`];
  const words = ['cpr', 'rescue', ...(local ? ['--local'] : []), ...hosts, ...flagsOf(options), ...wait];
  if (options.breakGlass) words.push('--break-glass');
  const raisedTimeout = timeout > DEFAULT_TIMEOUT_MS ? ['--timeout', `${Math.ceil(timeout / 60_000)}m`] : [];
  words.push(...raisedTimeout);
  const command = shellCommand(words);
  const planCommand = shellCommand([...words, ...planFlags(options), ...backupFlags(options)]);
  const resumeCommand = shellCommand([...words, ...backupFlags(options)]);
  const [host, another] = hosts;
  const url = host?.replace(/^(ssh:\/\/)?/, 'ssh://');
  const dryRun = `${planCommand} --dry-run`;
  const equivalents: Record<string, string> = {
    diagnose:
      url === undefined || another || local
        ? dryRun
        : shellCommand(['cpr', 'diagnose', url, ...flagsOf(options), ...raisedTimeout]),
    status: dryRun,
    resolve: `${resumeCommand} --resolve`,
    abort: `${resumeCommand} --resolve abort`,
  };
  const name = `(?:${cluster.replaceAll('.', String.raw`\.`)}|<cluster>)(?![\\w-])`;
  const suggested = new RegExp(
    `cpr (diagnose(?!\\s+'?ssh:)|status|resolve|abort|recover|clean|approve|watch)\\b(?: ${name})?`,
    'g',
  );
  const inText = (text: string) =>
    text
      .replaceAll(suggested, (_, verb: string) => equivalents[verb] ?? command)
      .replaceAll('while a cpr worker is running', 'and run this command again')
      .replaceAll(/( --supersede)? --reason '…'/g, '');
  return {
    command,
    planCommand,
    resumeCommand,
    inText,
    inData: <T>(data: T) =>
      JSON.parse(JSON.stringify(data), (_, value: unknown) =>
        typeof value === 'string' ? inText(value) : value,
      ) as T,
  };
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

/** After a rebuild, `cpr setup` must continue with the existing key and bucket. */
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
