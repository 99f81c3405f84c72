import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';
import type { Io } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';

const DEFAULT_COLUMNS = 110;
const CTRL_C = '\u0003';
const CTRL_D = '\u0004';
/** The terminal, npm and the entry script may each forward the same Ctrl-C. Only a later one counts as a second. */
const SAME_INTERRUPT_MS = 1000;

/** The real terminal. Ctrl-C aborts `signal` so that the command can clean up; a second Ctrl-C exits immediately. */
export function processIo(): Io {
  const { stdin, stdout, stderr, env } = process;
  // `cpr report x | head` closes the pipe early, which is not an error.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') return;
    stderr.write(`Error: Cannot write the output: ${error.message}\n`);
    process.exit(exitCodes.error);
  });
  // A command must still clean up after its terminal was closed.
  stderr.on('error', () => {});
  return {
    out: (text) => void stdout.write(text),
    err: (text) => void stderr.write(text),
    live: stderr.isTTY && env['TERM'] !== 'dumb',
    terminalOut: stdout.isTTY,
    interactive: stdin.isTTY && stderr.isTTY,
    // A terminal of unknown width reports 0.
    columns: stdout.columns || stderr.columns || DEFAULT_COLUMNS,
    rows: stderr.rows || undefined,
    color: stdout.isTTY && stderr.isTTY && !env['NO_COLOR'] && env['TERM'] !== 'dumb',
    ask: askLine,
    askSecret,
    key: askKey,
    now: Date.now,
    env,
    signal: interrupts(),
  };
}

async function askLine(
  question: string,
  signal: AbortSignal,
  isWhole = (_text: string) => true,
): Promise<string | undefined> {
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  try {
    reader.on('SIGINT', () => process.emit('SIGINT'));
    const ended = new Promise<undefined>((resolve) => reader.once('close', () => resolve(undefined)));
    // Collect the following lines now, because pasted lines arrive together, before the first one is
    // processed.
    const more: string[] = [];
    reader.on('line', (line) => more.push(line));
    const first = await Promise.race([reader.question(question, { signal }), ended]);
    if (first === undefined || isWhole(first)) return first;
    while (!isWhole([first, ...more].join('\n')))
      if (!(await Promise.race([once(reader, 'line', { signal }), ended]))) break;
    return [first, ...more].join('\n');
  } finally {
    reader.close();
  }
}

async function askSecret(question: string, signal: AbortSignal): Promise<string | undefined> {
  // In terminal mode, readline is responsible for echoing input. Without an output stream, it echoes nothing.
  const reader = createInterface({ input: process.stdin, terminal: true, historySize: 0, signal });
  reader.on('SIGINT', () => process.emit('SIGINT'));
  process.stderr.write(question);
  try {
    for await (const line of reader) return line;
    signal.throwIfAborted();
    return undefined;
  } finally {
    reader.close();
    process.stderr.write('\n');
  }
}

/** In raw mode Ctrl-C arrives as a character and not as a signal. */
function askKey(signal: AbortSignal): Promise<string | undefined> {
  const { stdin } = process;
  return new Promise((resolve) => {
    const end = (key?: string) => {
      stdin.off('data', onData);
      signal.removeEventListener('abort', onAbort);
      stdin.setRawMode(false);
      stdin.pause();
      resolve(key);
    };
    const onAbort = () => end();
    const onData = (data: Buffer) => {
      const key = data.toString('utf8');
      if (key === CTRL_C) process.emit('SIGINT');
      else end(key === CTRL_D ? undefined : key);
    };
    if (signal.aborted) return resolve(undefined);
    stdin.setRawMode(true);
    stdin.on('data', onData);
    signal.addEventListener('abort', onAbort, { once: true });
    stdin.resume();
  });
}

function interrupts(): AbortSignal {
  const controller = new AbortController();
  let first = 0;
  const onSignal = (signal: NodeJS.Signals) => {
    if (controller.signal.aborted && Date.now() - first < SAME_INTERRUPT_MS) return;
    if (controller.signal.aborted) process.exit(signal === 'SIGINT' ? 130 : 143);
    first = Date.now();
    controller.abort(new DOMException('Canceled.', 'AbortError'));
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, onSignal);
  return controller.signal;
}
