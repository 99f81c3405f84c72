import type { CommandResult } from '../../lib/command-limits.ts';
import { runProcess } from '../../lib/process.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { cancelled } from '../terminal/interruptible.ts';

/** Without a terminal there is no passphrase prompt, but ssh-agent may still prompt its owner elsewhere. */
const TIMEOUT_MS = 60_000;

/**
 * Runs ssh-keygen or ssh-add. In a terminal, the tool prompts the user directly. Otherwise it is detached from the
 * terminal, so that a script fails instead of waiting for input. The returned stderr is empty in a terminal.
 */
export async function runOpenSsh(
  { io }: Context,
  command: string,
  argv: readonly string[],
  input = '',
): Promise<CommandResult> {
  const attended = io.interactive && io.live;
  return await runProcess([command, ...argv], {
    input,
    attended,
    env: io.env,
    signal: io.signal,
    timeoutMs: attended ? undefined : TIMEOUT_MS,
    // SIGTERM lets the tool restore the terminal after a passphrase prompt.
    kill: (child) => child.kill(),
  }).catch((error: NodeJS.ErrnoException) => {
    if (io.signal.aborted) throw cancelled('Canceled. Nothing was signed.');
    if (error.code !== 'ENOENT') throw error;
    throw failure('NotSigned', { what: `${command} is not installed.`, next: 'Install OpenSSH.' });
  });
}
