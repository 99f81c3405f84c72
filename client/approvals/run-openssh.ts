import { type ChildProcess, spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { cancelled } from '../terminal/interruptible.ts';

/** Without a terminal there is no passphrase prompt, but ssh-agent may still prompt its owner elsewhere. */
const TIMEOUT_MS = 60_000;

interface ToolResult {
  code: number | null;
  out: string;
  /** Empty in a terminal, where stderr is passed through. */
  err: string;
}

/**
 * Runs ssh-keygen or ssh-add. In a terminal, the tool prompts the user directly. Otherwise it is detached from the
 * terminal, so that a script fails instead of waiting for input.
 */
export async function runOpenSsh(
  { io }: Context,
  command: string,
  argv: readonly string[],
  input = '',
): Promise<ToolResult> {
  const attended = io.interactive && io.live;
  const child = spawn(command, argv, {
    env: { ...process.env, ...io.env },
    detached: !attended,
    stdio: ['pipe', 'pipe', attended ? 'inherit' : 'pipe'],
  });
  const stop = () => void child.kill();
  const timer = attended ? undefined : setTimeout(stop, TIMEOUT_MS);
  io.signal.addEventListener('abort', stop, { once: true });
  try {
    const end = await waitForExit(child, input);
    if (io.signal.aborted) throw cancelled('Canceled. Nothing was signed.');
    return end;
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
    throw failure('NotSigned', { what: `${command} is not installed.`, next: 'Install OpenSSH.' });
  } finally {
    clearTimeout(timer);
    io.signal.removeEventListener('abort', stop);
  }
}

async function waitForExit(child: ChildProcess, input: string): Promise<ToolResult> {
  const { stdin, stdout, stderr } = child;
  const closed = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  // A tool may exit without reading its input; rely on its exit code.
  stdin?.on('error', () => {});
  stdin?.end(input);
  const printed = [stdout, stderr].map(async (stream) => (stream ? text(stream) : ''));
  const [code, out = '', err = ''] = await Promise.all([closed, ...printed]);
  return { code, out, err };
}
