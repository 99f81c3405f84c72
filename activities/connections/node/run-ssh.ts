import type { Classification, SshFailure } from '../../../domain/cluster/failure-reason.ts';
import type { CommandResult } from '../../../lib/command-limits.ts';
import type { Input } from '../../../lib/process.ts';
import { type CommandLimits, runBounded } from '../bounded-command.ts';

export type ClassifiedResult = CommandResult & Classification;

export interface SshLimits extends CommandLimits {
  /** If the error does not show whether the address responded, connect again to find out. That can take five seconds. */
  needsReason?: boolean | undefined;
}

/** Like `runBounded`, for an ssh command line that ends with the remote command. If ssh itself failed, says why. */
export async function runSsh(
  argv: readonly string[],
  input: Input,
  limits: SshLimits,
): Promise<ClassifiedResult> {
  const { needsReason, ...bounds } = limits;
  const result = await runBounded(argv, input, bounds);
  // Any other exit code is that of the remote command.
  if (result.code !== 255 && result.cut === undefined) return result;
  const reason = result.stdout === '' ? reasonIn(result.stderr) : 'ConnectionFailed';
  const isTraced = reason === 'ConnectionUnclear' && needsReason;
  return { ...result, reason: isTraced ? await traceConnection(argv, limits.signal) : reason };
}

/** The errors of connect(2) on Linux and macOS if no machine accepts or refuses the connection. */
export const silentConnect =
  /: (?:(?:Connection|Operation) timed out|No route to host|(?:Network|Host) is unreachable|Host is down)\r?$/m;

/** The first matching pattern is used, so errors that prove a response are listed before `NoResponse`. */
const sshErrors: [SshFailure, RegExp][] = [
  ['HostKeyChanged', /IDENTIFICATION HAS CHANGED|REVOKED HOST KEY/],
  ['HostKeyUnknown', /host key is known|Host key verification failed/],
  ['LoginDenied', /Permission denied|authentication failures/],
  ['ConnectionFailed', /Connection (?:refused|reset)|Received disconnect|Unable to negotiate/],
  // A jump host reports its connection to the machine as a channel.
  [
    'NoResponse',
    new RegExp(
      `^(?:ssh: connect to host .*|channel \\d+: open failed: connect failed)${silentConnect.source}`,
      'm',
    ),
  ],
];

function reasonIn(stderr: string): SshFailure {
  // If a shared connection has ended, ssh reports that and opens a new one.
  const errors = stderr.replaceAll(/^(?:debug\d: |mux_).*/gm, '');
  return sshErrors.find(([, pattern]) => pattern.test(errors))?.[0] ?? 'ConnectionUnclear';
}

const TRACE_LIMITS = { timeoutMs: 10_000, stdoutBytes: 64 * 1024 };
/** The debug messages of ssh and its jump hosts when a TCP connection is requested, and when it is open. */
const connectionStages =
  /^debug\d: (?:(?<requested>Connecting to |channel_connect_stdio_fwd)|Connection established|channel \d+: open confirm|Remote protocol version)/gm;

/**
 * Behind a jump host, ssh prints the same error for a machine that is off and for one whose sshd hangs or refuses the
 * connection. The debug output of a separate connection shows the difference, unless the connection uses a
 * ProxyCommand.
 */
async function traceConnection(
  argv: readonly string[],
  signal: AbortSignal | undefined,
): Promise<SshFailure> {
  const [ssh = 'ssh', ...flags] = argv.slice(0, -1);
  // ssh uses the first value of each option.
  const traced = [ssh, '-vv', '-o', 'ControlPath=none', '-o', 'ControlPersist=no', ...flags, 'true'];
  const { code, stderr } = await runBounded(traced, '', { ...TRACE_LIMITS, signal });
  if (code !== 255 && code !== undefined) return 'ConnectionFailed';
  const reason = reasonIn(stderr);
  const last = [...stderr.matchAll(connectionStages)].at(-1);
  if (reason !== 'ConnectionUnclear' || !last) return reason;
  if (!last.groups?.['requested']) return 'ConnectionFailed';
  return stderr.includes('timed out during banner exchange') ? 'NoResponse' : 'ConnectionUnclear';
}
