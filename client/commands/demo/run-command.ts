import { sleepUnlessAborted } from '../../../lib/wait.ts';
import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import type { Gateway, RunRef } from '../../gateway.ts';
import { cancelled } from '../../terminal/interruptible.ts';
import { isText } from '../../terminal/output.ts';
import type { DemoEnvironment } from './environment.ts';
import type { Narrator } from './narrator.ts';

/** Context for the commands that the demo runs: it uses the demo's Temporal server and inventory, never the user's. */
export function demoContext(context: Context, { inventory, temporal }: DemoEnvironment): Context {
  const { io, options } = context;
  const inherited = Object.entries(io.env).filter(([name]) => !name.startsWith('TEMPORAL_'));
  const env = {
    ...Object.fromEntries(inherited),
    TEMPORAL_ADDRESS: temporal.address,
    // Not /dev/null: the SDK rejects an empty file.
    TEMPORAL_CONFIG_FILE: '/nonexistent/temporal.toml',
    CPR_WEB_UI: temporal.uiUrl,
    CPR_CONFIG: inventory,
  };
  // With `-o json` only the final result goes to stdout.
  const out = isText(context) ? io.out : io.err;
  return { ...context, io: { ...io, env, out }, options: { output: 'text', color: options.color } };
}

export async function runDemoCommand(inner: Context, narrator: Narrator, line: string): Promise<ExitCode> {
  const { io, options } = inner;
  narrator.showCommand(`cpr ${line}`);
  const code = await inner.runCommand([...line.split(' '), ...(options.color ? [] : ['--no-color'])], io);
  io.signal.throwIfAborted();
  return code;
}

type Decision = 'a key' | 'elsewhere';

/** Waits for approval by keypress, or for a response from the browser or `cpr approve`. Throws if the user quits. */
export async function waitForDecision(context: Context, gateway: Gateway, run: RunRef): Promise<Decision> {
  const decided = new AbortController();
  const signal = AbortSignal.any([context.io.signal, decided.signal]);
  try {
    return await Promise.race([
      keyPressed(context, signal),
      respondedElsewhere(context, gateway, run, signal),
    ]);
  } finally {
    decided.abort();
  }
}

async function keyPressed({ io }: Context, signal: AbortSignal): Promise<Decision> {
  for (;;) {
    const key = await io.key(signal);
    if (key === 'a') return 'a key';
    if (key === undefined || key === 'q') throw cancelled('Stopped before approval. cpr made no changes.');
  }
}

async function respondedElsewhere(
  { pollMs }: Context,
  gateway: Gateway,
  run: RunRef,
  signal: AbortSignal,
): Promise<Decision> {
  while (!signal.aborted) {
    await sleepUnlessAborted(pollMs, signal);
    // Ignore a failed query: the next poll may succeed.
    const state = await gateway.state(run).catch(() => undefined);
    if (state && state.phase !== 'waiting-for-approval') return 'elsewhere';
  }
  throw cancelled();
}
