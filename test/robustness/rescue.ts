import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { on } from '../../lab/faults/shared/node-health.ts';
import { type Lab, openLab } from '../../lab/lab.ts';
import { isAlive } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';
import { installCpr, newPerson, type Person } from '../lab/support/rescue/person.ts';
import { saveRescueState } from './evidence.ts';
import { Violation } from './invariants/violation.ts';
import { openTranscript, type Session, type SessionOptions } from './session.ts';

export interface Rescue extends Session {
  /** Starts `cpr rescue` in a new terminal. */
  start: (flags?: string[]) => void;
  /** Undefined while the latest command runs. */
  exitCode: () => number | undefined;
  /** What the terminals have shown since the last `markRead`. */
  unread: () => string;
  markRead: (text: string) => void;
  answer: (line: string) => void;
  /** Runs a command as the same user, without a terminal. */
  sh: (command: string) => Promise<{ code: number; stdout: string; text: string }>;
  /** The master that the commands name, as `user@address`. */
  host: () => string;
  nameAnotherMaster: () => void;
}

export type RescueUser = Pick<Person, 'home' | 'sh' | 'start'>;

export interface RescueOptions extends SessionOptions {
  /** Default: an ordinary user with the archive, who has confirmed the host keys. */
  user?: RescueUser;
}

const BACKUPS = '/var/backups/etcd';
/** Reverting a temporary override takes up to 40 s. */
const EXIT_MS = 120_000;

let path: Promise<string> | undefined;

async function newUser(lab: Lab, { say }: SessionOptions): Promise<RescueUser> {
  if (!path) say('installing cpr from the archive');
  const person = await newPerson(lab, await (path ??= installCpr()));
  person.trustHostKeys();
  return person;
}

/** A user who has only SSH access to the running lab, and runs one `cpr rescue` at a time. */
export async function openRescue(options: RescueOptions): Promise<Rescue> {
  const { directory, signal } = options;
  const { record, log } = openTranscript(options);
  const lab = await openLab();
  assert.ok(lab, 'no lab is running');
  const user = options.user ?? (await newUser(lab, options));
  const stateDirectories = () => globSync(join(user.home, '.local/state/control-plane-recovery/rescue/*'));
  let named = 0;
  const master = () => lab.masters[named % lab.masters.length]!;
  const host = () => `core@${lab.address(master())}`;
  let current: { command: string; flags: string[]; terminal: ReturnType<Person['start']> } | undefined;
  let earlier = '';
  let read = 0;
  const exitCode = () => current?.terminal.exitCode();

  async function end(how: 'kill' | 'ctrl-c'): Promise<void> {
    if (!current || exitCode() !== undefined) return;
    const { terminal } = current;
    if (how === 'kill') terminal.signal('SIGKILL');
    else terminal.type('\u0003');
    if (!(await poll(() => exitCode() !== undefined, { everyMs: 100, timeoutMs: EXIT_MS })))
      throw new Violation('no dead end', `The command does not exit: ${terminal.screen()}`);
  }

  function closeTerminal(): void {
    if (!current) return;
    const screen = `${current.terminal.screen()}\n`;
    record(`$ ${current.command}\n${screen}(exit code ${exitCode()})\n`);
    earlier += screen;
    current = undefined;
  }

  function start(flags: string[] = []): void {
    signal.throwIfAborted();
    closeTerminal();
    const command = ['cpr rescue', host(), '--confirmation-wait 10s', ...flags].join(' ');
    current = { command, flags, terminal: user.start(command) };
  }

  async function startWorker(down?: string): Promise<void> {
    if (master() === down) named++;
    start(current?.flags);
  }

  return {
    lab,
    directory,
    signal,
    log,
    start,
    exitCode,
    host,
    nameAnotherMaster: () => {
      named++;
    },
    unread: () => (earlier + (current?.terminal.screen() ?? '')).slice(read),
    markRead: (text) => void (read += text.length),
    answer: (line) => current?.terminal.type(`${line}\r`),
    async sh(command) {
      signal.throwIfAborted();
      const result = await user.sh(command);
      record(`$ ${command}\n${result.text}\n(exit code ${result.code})\n`);
      return result;
    },
    // Without a site, the only backups are those that someone has saved on the masters.
    async backUp() {
      for (const node of lab.masters) {
        await on(lab, node, 'mkdir', '-p', BACKUPS);
        await lab.etcdctl(node, ['snapshot', 'save', `${BACKUPS}/nightly.db`]);
      }
    },
    killWorker: () => end('kill'),
    interruptWorker: () => end('ctrl-c'),
    startWorker,
    async killTemporal() {
      for (const state of exitCode() === undefined ? stateDirectories() : []) {
        const pid = Number(readFileSync(join(state, 'temporal.db.pid'), 'utf8'));
        if (pid > 0 && isAlive(pid)) process.kill(pid, 'SIGKILL');
      }
      // The command exits, and the operator runs it again.
      return async () => {};
    },
    async abort() {
      await end('ctrl-c');
      start(['--resolve abort']);
    },
    async saveHistories() {
      await end('kill');
      closeTerminal();
      for (const state of stateDirectories()) await saveRescueState(directory, state);
    },
    [Symbol.asyncDispose]: () => end('kill'),
  };
}
