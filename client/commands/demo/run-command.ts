import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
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
