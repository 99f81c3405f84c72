import type { CommandResult } from '../command-limits.ts';
import { type ProcessOptions, runProcess } from '../process.ts';

/**
 * The fork server's process. It must import few modules, because the time to fork each command grows with its memory
 * size.
 */

export type ForkOptions = Pick<
  ProcessOptions,
  'input' | 'env' | 'timeoutMs' | 'maxMs' | 'stdoutBytes' | 'stderrLength'
>;

/** Without `argv`, stops that command. */
export interface ForkRequest {
  id: number;
  argv?: readonly string[];
  options?: ForkOptions;
}

/** Without `result`, the command was stopped or could not be started. */
export interface ForkReply {
  id: number;
  result: CommandResult | undefined;
}

const running = new Map<number, AbortController>();

async function handle({ id, argv, options }: ForkRequest): Promise<void> {
  if (!argv) return running.get(id)?.abort();
  const stop = new AbortController();
  running.set(id, stop);
  const result = await runProcess(argv, { ...options, signal: stop.signal }).catch(() => undefined);
  running.delete(id);
  if (process.connected) process.send?.({ id, result } satisfies ForkReply);
}

process.on('message', (request: ForkRequest) => void handle(request));
process.once('disconnect', () => running.forEach((stop) => stop.abort()));
