import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../lab/lab.ts';

export interface SessionOptions {
  /** Where the evidence goes. */
  directory: string;
  say: (line: string) => void;
  signal: AbortSignal;
}

/** What runs cpr during a round: a site, or a rescue. In a rescue, the command itself is the worker. */
export interface Session extends AsyncDisposable {
  lab: Lab;
  directory: string;
  signal: AbortSignal;
  log: (line: string) => void;
  backUp: () => Promise<void>;
  killWorker: () => Promise<void>;
  /** Asks the worker to stop, and waits until it has. */
  interruptWorker: () => Promise<void>;
  /** `down` is a master that is powered off. */
  startWorker: (down?: string) => Promise<void>;
  /** Returns the function that starts it again. */
  killTemporal: () => Promise<() => Promise<void>>;
  abort: () => Promise<void>;
  /** Writes the worker's log and the history of every workflow to the directory. */
  saveHistories: () => Promise<void>;
}

/** `record` writes only to the transcript, and `log` also to the campaign's output. */
export function openTranscript({ directory, say }: SessionOptions) {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const record = (text: string) =>
    appendFileSync(join(directory, 'transcript.txt'), `${new Date().toISOString()} ${text}\n`);
  const log = (line: string) => {
    record(line);
    say(line);
  };
  return { record, log };
}

export const unwrapped = (text: string) => text.replaceAll(/\s+/g, ' ');
