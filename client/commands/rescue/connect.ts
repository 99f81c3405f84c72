import pLimit from 'p-limit';
import { platformOf } from '../../../domain/platform/index.ts';
import { formatDuration, listOf } from '../../../domain/text.ts';
import { exists } from '../../../lib/files.ts';
import { liveLine } from '../../../lib/live-line.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { joinNonEmpty, labeled } from '../../render/text.ts';
import { discover, type Discovery } from '../../rescue/discovery/discover.ts';
import { addReplacement } from '../../rescue/discovery/new-machine.ts';
import type { LoginContext, Terminal } from '../../rescue/ssh/login.ts';
import { parseDestination, type Route } from '../../rescue/ssh/routes.ts';
import { isText, printNote, styleOf } from '../../terminal/output.ts';
import type { RescueOptions } from './options.ts';

/** Caches the sudo password, because a rebuild logs in twice. */
const passwords = new WeakMap<Context['io'], LoginContext['sudo']>();

/** Logs in to the hosts and finds the other masters, with progress and any prompts that this needs. */
export function findMasters(
  context: Context,
  hosts: string[],
  options: RescueOptions,
  recall?: Parameters<typeof discover>[2],
): Promise<Discovery> {
  return withLogins(context, hosts, options, async (routes, logins) => {
    const discovery = await discover(routes, logins, recall);
    if (options.replace !== undefined && options.with !== undefined)
      await addReplacement(discovery, options.replace, options.with, logins);
    return discovery;
  });
}

export async function withLogins<T>(
  context: Context,
  hosts: string[],
  { identity, sshConfig, jump, port, local }: RescueOptions,
  connect: (routes: Route[], logins: LoginContext) => Promise<T>,
): Promise<T> {
  const { io } = context;
  const flags = { identity, sshConfig, jump, port };
  const routes = [
    ...(local ? [flags] : []),
    ...[...new Set(hosts)].map((host) => parseDestination(host, flags)),
  ];
  for (const file of identity ?? [])
    if (!file.startsWith('~') && !(await exists(file)))
      throw failure('BadUsage', {
        what: `The SSH key ${file} was not found.`,
        next: 'Name an existing key with -i.',
      });
  const line = liveLine(io, isText(context));
  const since = io.now();
  const draw = () => line.redraw(() => `… Connecting to the masters, ${formatDuration(io.now() - since)}`);
  let stop = draw();
  const oneAtATime = pLimit(1);
  const terminal: Terminal = {
    exclusively: (work) =>
      oneAtATime(() => {
        stop();
        return work().finally(() => (stop = draw()));
      }),
    say: (sentence) => io.err(`${sentence}\n`),
    askSecret: (question) => io.askSecret(question, io.signal),
  };
  const sudo = passwords.get(io) ?? { password: io.env['CPR_SUDO_PASSWORD'] || undefined };
  passwords.set(io, sudo);
  // Child processes must not inherit the password.
  delete io.env['CPR_SUDO_PASSWORD'];
  try {
    return await connect(routes, {
      signal: io.signal,
      sudo,
      terminal: io.interactive ? terminal : undefined,
    });
  } finally {
    stop();
  }
}

export function showMasters(context: Context, name: string, { first, masters, warnings }: Discovery): void {
  const style = styleOf(context);
  const listed = Object.entries(masters).map(([node, { address }]) => `${node} (${address})`);
  const lines = [
    labeled('Cluster', `${name} (${platformOf(first).title})`, style),
    labeled(listed.length === 1 ? 'Master' : 'Masters', listOf(listed), style),
    ...warnings.map((warning) => labeled('Warning', warning, style)),
  ];
  printNote(context, `${joinNonEmpty(lines)}\n`);
}
