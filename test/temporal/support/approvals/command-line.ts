import { runCommandLine } from '../../../../client/command-line.ts';
import { type CommandResult, fakeConsole } from '../../../client/support/console.ts';

/** Runs a command line as a person types it, with the product's own connection to Temporal and no inventory. */
export async function typeCommand(line: string, env: NodeJS.ProcessEnv): Promise<CommandResult> {
  const terminal = fakeConsole({ env: { TEMPORAL_CONFIG_FILE: '/nonexistent/temporal.toml', ...env } });
  const words = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '');
  // The server uses the real clock, and an approval has an expiry time.
  const io = { ...terminal.io, now: Date.now };
  const code = await runCommandLine(words, io, { inventory: async () => undefined, pollMs: 100 });
  return { code, out: terminal.out(), err: terminal.err() };
}
