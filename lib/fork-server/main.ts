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
  /** The last part of the input. It has `bytes` only the first time, because the server keeps them. */
  ending?: { key: number; bytes?: Uint8Array };
}

/** Without `result`, the command was stopped or could not be started. */
export interface ForkReply {
  id: number;
  result: CommandResult | undefined;
}

const running = new Map<number, AbortController>();
const endings = new Map<number, Uint8Array>();

async function handle({ id, argv, ...request }: ForkRequest): Promise<void> {
  if (!argv) return running.get(id)?.abort();
  const stop = new AbortController();
  running.set(id, stop);
  const result = await run(argv, request, stop.signal).catch(() => undefined);
  running.delete(id);
  if (process.connected) process.send?.({ id, result } satisfies ForkReply);
}

async function run(
  argv: readonly string[],
  { options = {}, ending }: Omit<ForkRequest, 'id'>,
  signal: AbortSignal,
) {
  if (!ending) return await runProcess(argv, { ...options, signal });
  const bytes = ending.bytes ?? endings.get(ending.key);
  if (!bytes) return undefined;
  endings.set(ending.key, bytes);
  return await runProcess(argv, { ...options, input: [...(options.input as Uint8Array[]), bytes], signal });
}

process.on('message', (request: ForkRequest) => void handle(request));
process.once('disconnect', () => running.forEach((stop) => stop.abort()));
