import { chmodSync, copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The point in a node script at which to interrupt the worker that runs it. */
export interface Breakpoint {
  /** For example, `restart-kubelet`. */
  script: string;
  /**
   * `before`: before connecting, so `script` is ignored. `begun`: the script is running as root but has done nothing
   * yet, and it continues. `ended`: the script has printed its result, but the worker has not read it.
   */
  when: 'before' | 'begun' | 'ended';
  /** Triggers only after this script has finished, because a script may run more than once in a recovery. */
  after?: string;
  /** Triggers only on the node with this address, because an observation runs on every master in no fixed order. */
  address?: string;
}

/** An `ssh` wrapper that goes first on a worker's PATH. */
export interface SshShim {
  directory: string;
  /** Kills the worker with SIGKILL at this breakpoint, once. */
  killAt(breakpoint: Breakpoint): void;
  /** Drops the connection at this breakpoint, once. The worker keeps running. */
  cutAt(breakpoint: Breakpoint): void;
  /** Pauses at this breakpoint, once, until `release` is called. */
  holdAt(breakpoint: Breakpoint): void;
  release(): void;
  /** Whether the breakpoint was reached. */
  sprung(): boolean;
  remove(): void;
}

export function makeSshShim(): SshShim {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-ssh-'));
  const file = (name: string) => join(directory, name);
  copyFileSync(join(import.meta.dirname, 'ssh-shim.sh'), file('ssh'));
  chmodSync(file('ssh'), 0o755);
  const set = (
    what: 'kill' | 'cut' | 'hold',
    { script: name, when, after = '-', address = '-' }: Breakpoint,
  ) => {
    for (const old of ['sprung', 'released']) rmSync(file(old), { force: true });
    writeFileSync(file('trap'), `${what} ${name} ${when} ${after} ${address}\n`);
  };
  return {
    directory,
    killAt: (breakpoint) => set('kill', breakpoint),
    cutAt: (breakpoint) => set('cut', breakpoint),
    holdAt: (breakpoint) => set('hold', breakpoint),
    release: () => writeFileSync(file('released'), ''),
    sprung: () => existsSync(file('sprung')),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
