import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { classify } from '../../../activities/common/failure.ts';
import { redact } from '../../../activities/common/redact.ts';
import { lastLine, runBounded } from '../../../activities/connections/bounded-command.ts';
import {
  type ClassifiedResult,
  runSsh,
  type SshLimits,
} from '../../../activities/connections/node/run-ssh.ts';
import { dialBySsh } from '../../../activities/connections/node/ssh-dial.ts';
import { shellCommand } from '../../../domain/shell.ts';
import type { CommandResult } from '../../../lib/command-limits.ts';
import { runProcess } from '../../../lib/process.ts';
import { watchForSlowness } from '../../../lib/time-limits.ts';
import { RescueError } from '../error.ts';
import { forwardCommand, labelOf, loginCommand, type Route, settingsOf, sshCommand } from './routes.ts';

/** A root shell on one machine. */
export interface Login {
  route: Route;
  /** Where sshd accepted the connection, which address translation hides from the client. */
  sshdPort: number;
  needsPassword: boolean;
  send(script: string | Buffer, limits: SshLimits): Promise<ClassifiedResult>;
  /** Connects from that machine. */
  dial(host: string, port: number): Duplex;
}

export interface LoginContext {
  signal: AbortSignal;
  /** The last sudo password that worked, which exists only in memory, and the hosts that have rejected one. */
  sudo: { password?: string | undefined; rejectedBy?: string[] };
  /** Absent if nobody can be asked. */
  terminal?: Terminal | undefined;
  /** See `SshLimits`. */
  needsReason?: boolean | undefined;
}

export interface Terminal {
  /** Gives `work` exclusive use of the terminal. */
  exclusively<T>(work: () => Promise<T>): Promise<T>;
  say(sentence: string): void;
  askSecret(question: string): Promise<string | undefined>;
}

const limits = { timeoutMs: 60_000, stdoutBytes: 1_000_000 };
const IDENTIFY = ['/bin/sh', '-c', 'echo "cpr-login $(id -u) $SSH_CONNECTION"'];
const SUDO_WITH_PASSWORD = ['sudo', '-k', '-S', '-p', '', '--'];
/**
 * Skips the input before the script. If sudo does not read the password, the shell must not run it as a
 * command.
 */
const SKIP_PASSWORD = 'while read -r line; do case $line in cpr-script) exec /bin/bash -s ;; esac; done';
const RELAY = 'exec 3<>"/dev/tcp/$0/$1" 4<&0 || exit; { cat <&4 >&3; kill $$; } >&- 2>&- & exec cat <&3';
const PASSWORD_TRIES = 3;

/** The login could succeed if a person confirmed a host key or typed a secret. */
export function needsPerson(error: unknown): boolean {
  return error instanceof RescueError && error.code === 'NotAuthenticated';
}

export async function logIn(route: Route, context: LoginContext): Promise<Login> {
  const { signal } = context;
  const [, uid, connection = ''] = /cpr-login (\d+) (.*)/.exec(await identify(route, context)) ?? [];
  const sshdPort = Number(connection.split(' ')[3] ?? 22);
  const [password, canForward] = await Promise.all([
    uid === '0' ? undefined : findSudoPassword(route, context),
    route.host !== undefined && allowsForwarding(route, sshdPort, signal),
  ]);
  const [shell, preamble] = rootShell(uid === '0', password);
  return {
    route,
    sshdPort,
    needsPassword: password !== undefined,
    // The fork server is for workers with many clusters, and is not worth starting here.
    send: (script, own) =>
      runOn(route, shell, Buffer.concat([Buffer.from(preamble), Buffer.from(script)]), {
        ...own,
        readOnly: false,
      }),
    dial(host, port) {
      if (route.host === undefined) return connect({ host, port });
      const relay = commandOn(route, ['/bin/bash', '-c', RELAY, host, String(port)]);
      return dialBySsh(canForward ? forwardCommand(route, host, port) : relay, labelOf(route));
    },
  };
}

/** The command, and what must precede the script on its standard input. */
function rootShell(isRoot: boolean, password: string | undefined): [string[], string] {
  if (password === undefined) return [[...(isRoot ? [] : ['sudo', '-n', '--']), '/bin/bash', '-s'], ''];
  return [[...SUDO_WITH_PASSWORD, '/bin/bash', '-c', SKIP_PASSWORD], `${password}\ncpr-script\n`];
}

function commandOn(route: Route, argv: string[], overrides?: Record<string, string>): string[] {
  return route.host === undefined ? argv : [...sshCommand(route, overrides), shellCommand(argv)];
}

function runOn(
  route: Route,
  argv: string[],
  input: string | Buffer,
  own: SshLimits,
): Promise<ClassifiedResult> {
  return (route.host === undefined ? runBounded : runSsh)(commandOn(route, argv), input, own);
}

/** Opens the shared connection. Only ssh itself asks about host keys, passphrases and login passwords. */
async function identify(route: Route, context: LoginContext): Promise<string> {
  const { signal, terminal } = context;
  const result = await identifyUnattended(route, context);
  if (result.code === 0) return result.stdout;
  const error = classify(loginError(route, result), { reason: result.reason ?? 'ConnectionFailed' });
  if (!terminal || !needsPerson(error)) throw error;
  // `no` and `accept-new` would trust an unknown key silently.
  const isStrict = (await settingsOf(route))['stricthostkeychecking']?.[0] === 'true';
  const argv = commandOn(route, IDENTIFY, {
    BatchMode: 'no',
    // This timeout keeps running while a jump host waits for the user to answer a prompt.
    ConnectTimeout: '300',
    StrictHostKeyChecking: isStrict ? 'yes' : 'ask',
  });
  // SIGTERM lets ssh restore the terminal.
  const attended = await terminal.exclusively(() =>
    runProcess(argv, { attended: true, signal, kill: (ssh) => ssh.kill() }),
  );
  if (attended.code === 0) return attended.stdout;
  // The person may have accepted the host key, and the login then failed for another reason.
  return identify(route, { signal, sudo: {} });
}

async function identifyUnattended(
  route: Route,
  { signal, needsReason }: LoginContext,
): Promise<ClassifiedResult> {
  using _ = watchForSlowness(labelOf(route));
  const attempt = (overrides?: Record<string, string>) =>
    runSsh(commandOn(route, IDENTIFY, overrides), '', { ...limits, signal, needsReason });
  const result = await attempt().catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
    throw new RescueError('RescueFailed', 'ssh is not installed.', 'Install the OpenSSH client.');
  });
  // With a shared connection, ssh discards the errors of the user's jump host, so retry without sharing to
  // see them.
  const isHidden =
    /closed by UNKNOWN|_exchange_identification/.test(result.stderr) && !route.options?.['ProxyCommand'];
  return isHidden ? await attempt({ ControlPath: 'none', ControlPersist: 'no' }) : result;
}

function loginError(route: Route, { stdout, stderr, cut, reason }: ClassifiedResult): RescueError {
  const [host, ssh] = [labelOf(route), `\`${loginCommand(route)}\``];
  if (reason === 'HostKeyChanged') {
    const removeKey = /ssh-keygen -f .* -R \S+/.exec(stderr)?.[0] ?? `ssh-keygen -R ${host}`;
    return new RescueError(
      'RescueRefused',
      `Host key verification failed: the key of ${host} has changed.`,
      `It may be another machine. Run ${ssh}, and compare the fingerprint with the one on the machine's console before you remove the old key with \`${removeKey}\`.`,
    );
  }
  if (reason === 'HostKeyUnknown')
    return new RescueError(
      'NotAuthenticated',
      `Host key verification failed: the key of ${host}, or of its jump host, is not known.`,
      `Run ${ssh} once, and confirm the fingerprint.`,
    );
  // With a jump host, the last line only says that the connection closed.
  const lines = (stderr || stdout)
    .split('\n')
    .filter((line) => !/^(Connection closed by UNKNOWN|stdio forwarding|kex_exchange)/.test(line));
  const why =
    redact(cut ?? lastLine(lines.join('\n')), 300).replace(/\.$/, '') || 'the connection was closed';
  const what = `Cannot log in to ${host}: ${why}.`;
  const mayBeSlow = cut !== undefined || /banner exchange|not responding/.test(stderr);
  if (reason === 'LoginDenied')
    return new RescueError(
      'NotAuthenticated',
      what,
      `Name the user (\`user@${host}\`) and the key (-i), then check with ${ssh}.`,
    );
  const slowHint = mayBeSlow ? ' If it is overloaded, add `--timeout 15m`.' : '';
  return new RescueError(
    'RescueFailed',
    what,
    `Check with ${ssh}. If the machine is down, name another master.${slowHint}`,
  );
}

/** Hardened machines set `AllowTcpForwarding no`. */
async function allowsForwarding(route: Route, sshdPort: number, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await runBounded(forwardCommand(route, '127.0.0.1', sshdPort), '', {
    ...limits,
    timeoutMs: 3000,
    signal,
  });
  return stdout.startsWith('SSH-');
}

/**
 * Returns undefined if sudo needs no password. Each attempt sends only one password, because failed attempts
 * can lock the account.
 */
async function findSudoPassword(
  route: Route,
  { signal, sudo, terminal }: LoginContext,
): Promise<string | undefined> {
  const attempt = (flags: string[], input: string) =>
    runBounded(commandOn(route, ['env', 'LC_ALL=C', ...flags, '/bin/bash', '-c', ':']), input, {
      ...limits,
      signal,
    });
  // `-k` ignores a cached sudo credential, which could expire during the repair.
  let last = await attempt(['sudo', '-k', '-n', '--'], '');
  if (last.code === 0) return undefined;
  const isAccepted = async (password: string | undefined) => {
    if (password === undefined) return false;
    last = await attempt(SUDO_WITH_PASSWORD, `${password}\n`);
    return last.code === 0;
  };
  const rejectedBy = (sudo.rejectedBy ??= []);
  const find = async () => {
    const known = rejectedBy.includes(labelOf(route)) ? undefined : sudo.password;
    if (wantsPassword(last) && (await isAccepted(known))) return known;
    rejectedBy.push(labelOf(route));
    for (let tries = 0; tries < PASSWORD_TRIES && wantsPassword(last); tries++) {
      if (tries > 0) terminal?.say('Sorry, try again.');
      const typed = await terminal?.askSecret(`[sudo] password on ${labelOf(route)}: `);
      if (typed === undefined) break;
      if (await isAccepted(typed)) return (sudo.password = typed);
    }
    throw sudoError(route, last);
  };
  return terminal ? terminal.exclusively(find) : find();
}

function wantsPassword({ stderr }: CommandResult): boolean {
  return /password|authentication/i.test(stderr);
}

function sudoError(route: Route, result: CommandResult): RescueError {
  return new RescueError(
    'NotAuthenticated',
    `Cannot become root on ${labelOf(route)}: ${redact(result.cut ?? lastLine(result.stderr), 200).replace(/\.$/, '')}.`,
    wantsPassword(result)
      ? 'Type the sudo password in a terminal, or set CPR_SUDO_PASSWORD.'
      : 'Log in as root, or as a user who may run `sudo /bin/bash` without a terminal.',
  );
}
