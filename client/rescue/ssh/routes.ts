import { isDeepStrictEqual } from 'node:util';
import { runBounded } from '../../../activities/connections/bounded-command.ts';
import {
  type ControlSockets,
  createControlSockets,
} from '../../../activities/connections/node/control-sockets.ts';
import { sshOptions } from '../../../activities/connections/node/ssh-transport.ts';
import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { shellCommand } from '../../../domain/shell.ts';
import { RescueError } from '../error.ts';

/** The flags -i, -F, -J and -p of ssh. */
export interface SshFlags {
  identity?: string[] | undefined;
  sshConfig?: string | undefined;
  jump?: string | undefined;
  port?: string | undefined;
}

/** One way to log in to a machine. The user's SSH configuration supplies everything that is not set here. */
export interface Route extends SshFlags {
  /** The name that ssh looks up in its configuration. Absent for this machine. */
  host?: string;
  user?: string | undefined;
  /** `-o` options. */
  options?: Record<string, string>;
}

let sockets: ControlSockets | undefined;

/** Accepts `[user@]host` and `ssh://[user@]host[:port]`. */
export function parseDestination(text: string, flags: SshFlags): Route {
  const form = text.startsWith('ssh://')
    ? /^ssh:\/\/(?:(\w[\w.@\\-]*)@)?(\[.+\]|[^:/]+)(?::(\d{1,5}))?\/?$/
    : /^(?:(\w[\w.@\\-]*)@)?([^:]+|.*:.*:.*)$/;
  const [, user, written = '', port = flags.port] = form.exec(text) ?? [];
  const host = written.replace(/^\[(.*)\]$/, '$1');
  if (isHostName(host)) return { ...flags, host, user, port };
  throw new RescueError(
    'BadUsage',
    `'${text}' is not an SSH destination.`,
    'Use `[user@]host` or `ssh://[user@]host[:port]`.',
  );
}

/** The name by which the user knows the machine. */
export function labelOf({ host = 'this machine', options }: Route): string {
  return options?.['HostName'] ?? host;
}

export function flagsOf({ identity = [], sshConfig, jump, port }: SshFlags): string[] {
  const flags = Object.entries({ '-F': sshConfig, '-J': jump, '-p': port });
  return [
    ...identity.flatMap((file) => ['-i', file]),
    ...flags.flatMap(([flag, value]) => (value === undefined ? [] : [flag, value])),
  ];
}

function destinationOf({ user, host = '' }: Route): string {
  return user === undefined ? host : `${user}@${host}`;
}

/** The ssh command for a person to try. */
export function loginCommand(route: Route): string {
  return shellCommand(['ssh', ...flagsOf(route), destinationOf({ ...route, host: labelOf(route) })]);
}

/** The ssh command line, up to the remote command. All calls on a route share one connection. */
export function sshCommand(
  route: Route,
  overrides: Record<string, string> = {},
  flags: string[] = [],
): string[] {
  sockets ??= createControlSockets();
  const options = {
    ControlMaster: 'auto',
    ControlPath: sockets.pathFor({ cluster: '', node: '', user: '', address: JSON.stringify(route) }),
    // Override the user's configuration, which may set a remote command such as tmux.
    RemoteCommand: 'none',
    ...route.options,
    ...overrides,
  };
  return ['ssh', ...flagsOf(route), ...sshOptions(options), ...flags, '--', destinationOf(route)];
}

export function forwardCommand(route: Route, host: string, port: number): string[] {
  return sshCommand(route, { ControlMaster: 'no' }, ['-W', `[${host}]:${port}`]);
}

/** The values that ssh would use, by lowercase option name. Empty if ssh cannot tell, which the login then reports. */
export async function settingsOf(route: Route): Promise<Record<string, string[]>> {
  const argv = ['ssh', '-G', '-o', 'ControlPath=none', ...flagsOf(route), '--', destinationOf(route)];
  const result = await runBounded(argv, '', { timeoutMs: 10_000, stdoutBytes: 100_000 }).catch(
    () => undefined,
  );
  const settings: Record<string, string[]> = {};
  for (const [, name = '', value = ''] of (result?.stdout ?? '').matchAll(/^(\w+) (.*)$/gm))
    (settings[name] ??= []).push(value);
  // Only some versions of ssh print the requested host name.
  delete settings['host'];
  return settings;
}

/** Whether the SSH configuration has settings for this host in particular. */
async function isConfigured(route: Route): Promise<boolean> {
  const [own, usual] = await Promise.all([settingsOf(route), settingsOf({ ...route, host: 'any.invalid' })]);
  return !isDeepStrictEqual(own, { ...usual, hostname: [route.host] });
}

/**
 * The routes to another node, best first: its own entry in the SSH configuration, its address with the settings of a
 * known master, and that master as a jump host, for addresses that are private to the cluster.
 */
export async function routesToNode(
  { route: known, sshdPort }: { route: Route; sshdPort: number },
  { name, address }: { name?: string | undefined; address: string },
): Promise<Route[]> {
  const routes: Route[] = [];
  for (const host of [name, address])
    if (host !== undefined && routes.length === 0 && (await isConfigured({ ...known, host })))
      routes.push({ ...known, host });
  if (known.host === undefined) return routes.length > 0 ? routes : [{ ...known, host: address }];
  // With the known master's HostKeyAlias, ssh would report this node's key as changed.
  const hasAlias = 'hostkeyalias' in (await settingsOf(known));
  const options = { HostName: address, ...(hasAlias && { HostKeyAlias: address }) };
  const ProxyCommand = shellCommand(forwardCommand(known, address, sshdPort)).replaceAll('%', '%%');
  const throughMaster = {
    ...known,
    jump: undefined,
    port: String(sshdPort),
    options: { ...options, ProxyCommand },
  };
  return [...routes, { ...known, options }, throughMaster];
}
