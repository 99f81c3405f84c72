import type { CommandResult } from '../../lib/command-limits.ts';
import { runInForkServer } from '../../lib/fork-server/client.ts';
import { type Input, type ProcessOptions, runProcess } from '../../lib/process.ts';
import { raised } from '../../lib/time-limits.ts';

/** An activity must always limit the duration and the output of a command. */
export interface CommandLimits extends Pick<ProcessOptions, 'maxMs' | 'take' | 'upload' | 'signal' | 'env'> {
  timeoutMs: number;
  stdoutBytes: number;
  /** The command changes nothing and streams nothing, so it can be started in a cheaper way. */
  readOnly?: boolean;
}

export const STDERR_LENGTH = 8 * 1024;

/**
 * Runs a command with `input` on stdin. The command and its children (jump hosts are separate processes) are killed on
 * a timeout, on too much output, or when `signal` aborts. After an abort, this throws the signal's reason.
 */
export function runBounded(
  argv: readonly string[],
  input: Input,
  limits: CommandLimits,
): Promise<CommandResult> {
  limits.signal?.throwIfAborted();
  const run = limits.readOnly ? runInForkServer : runProcess;
  const times = { timeoutMs: raised(limits.timeoutMs), maxMs: limits.maxMs && raised(limits.maxMs) };
  return run(argv, { ...limits, ...times, input, stderrLength: STDERR_LENGTH });
}

export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}
