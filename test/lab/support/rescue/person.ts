import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Lab } from '../../../../lab/lab.ts';
import { run } from '../../../../lib/process.ts';
import { poll } from '../../../../lib/wait.ts';
import { unpackedArchive } from '../../../installed/support/archive.ts';
import { atExit, ordinaryUser, type UserOptions } from '../../../installed/support/user.ts';

export type Person = Awaited<ReturnType<typeof newPerson>>;

/** Unpacks the archive, and returns a PATH with its `cpr`. `existing` is the bin/ of one that any user can run. */
export async function installCpr(existing = process.env['CPR_TEST_BIN']): Promise<string> {
  return `${existing ?? join(await unpackedArchive(), 'bin')}:/usr/bin:/bin`;
}

/** An ordinary user whose home has only an SSH key. */
export async function newPerson(lab: Lab, path: string, options: Pick<UserOptions, 'name' | 'network'> = {}) {
  const files = { '.ssh/id_ed25519': readFileSync(join(lab.dir, 'ssh/id')), '.ssh/known_hosts': '' };
  const { home, asUser } = await ordinaryUser({ ...options, path, files });
  return {
    home,
    /** Without a terminal. */
    async sh(command: string) {
      const { code, stdout, stderr } = await run(asUser('sh', '-c', command), { timeoutMs: 900_000 });
      return { code, stdout, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
    },
    /** In a terminal with 80 columns. */
    start: (command: string) => inTerminal(command, asUser),
    trustHostKeys(nodes = lab.masters) {
      for (const node of nodes)
        appendFileSync(
          join(home, '.ssh/known_hosts'),
          `${lab.address(node)} ${readFileSync(join(lab.dir, `ssh/${node}.pub`), 'utf8')}`,
        );
    },
  };
}

export function inTerminal(command: string, asUser: (...argv: string[]) => string[]) {
  const [program = '', ...args] = asUser(
    'script',
    '-qefc',
    `stty cols 80 rows 50; echo "pid $$"; exec ${command}`,
    '/dev/null',
  );
  const child = spawn(program, args);
  atExit.defer(() => void child.kill());
  const exited = once(child, 'close');
  let exitCode: number | undefined;
  child.once('close', (code) => (exitCode = code ?? -1));
  let output = '';
  let read = 0;
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  const screen = () => screenOf(output);
  /** Waits for output after the last match, including lines that are redrawn. */
  async function expect(pattern: RegExp): Promise<void> {
    const isOver = () => pattern.test(output.slice(read)) || child.exitCode !== null || isAsking();
    await poll(isOver, { everyMs: 50, timeoutMs: 900_000 });
    const match = pattern.exec(output.slice(read));
    if (!match) child.kill();
    assert.ok(match, `expected ${pattern} in:\n${screen()}`);
    read += match.index + match[0].length;
  }
  const isAsking = () =>
    /or quit: |type the cluster name|\[y\/N\]|fingerprint\]\)\?/.test(output.slice(read));
  return {
    screen,
    expect,
    /** Undefined until the command has ended and all of its output is on the screen. */
    exitCode: () => exitCode,
    type: (keys: string) => void child.stdin.write(keys),
    async answer(pattern: RegExp, line: string) {
      await expect(pattern);
      child.stdin.write(`${line}\r`);
    },
    signal: (signal: NodeJS.Signals) => process.kill(Number(/pid (\d+)/.exec(output)![1]), signal),
    /** After SIGSTOP. `script` stops and continues together with its command. */
    wake: () => void child.kill('SIGCONT'),
    /** Returns the screen, unwrapped. Fails at an unexpected prompt. */
    async exits(expected: number): Promise<string> {
      await poll(() => child.exitCode !== null || isAsking(), { everyMs: 100, timeoutMs: 1_200_000 });
      // `script` exits with 0 when it is terminated.
      const hasExited = child.exitCode !== null;
      child.kill();
      const [code] = await exited;
      assert.ok(hasExited, `the command did not exit:\n${screen()}`);
      assert.equal(code, expected, screen());
      return screen().replaceAll(/\s+/g, ' ');
    },
  };
}

/** What remains after the live lines have been erased. */
function screenOf(output: string): string {
  const lines = [''];
  // oxlint-disable-next-line no-control-regex -- the pattern is meant to match escape sequences
  for (const [index, part] of output.split(/\r(?:\u001b\[(\d+)A)?\u001b\[J/).entries()) {
    if (index % 2 === 1) lines.splice(-1 - Number(part ?? 0), Infinity, '');
    else lines.push(...(lines.pop()! + stripVTControlCharacters(part).replaceAll('\r', '')).split('\n'));
  }
  return lines.slice(1).join('\n');
}
