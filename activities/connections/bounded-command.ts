import type { CommandResult } from '../../lib/command-limits.ts';
import { type ProcessOptions, runProcess } from '../../lib/process.ts';

/** An activity must always limit the duration and the output of a command. */
export interface CommandLimits extends Pick<
  ProcessOptions,
  'silentMs' | 'take' | 'upload' | 'signal' | 'env'
> {
  timeoutMs: number;
  stdoutBytes: number;
}

export const STDERR_LENGTH = 8 * 1024;

/**
 * Runs a command with `input` on stdin. The command and its children (jump hosts are separate processes) are killed on
 * a timeout, on too much output, or when `signal` aborts. After an abort, this throws the signal's reason.
 */
export function runBounded(
  argv: readonly string[],
  input: string,
  limits: CommandLimits,
): Promise<CommandResult> {
  limits.signal?.throwIfAborted();
  return runProcess(argv, { ...limits, input, stderrLength: STDERR_LENGTH });
}

export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}
