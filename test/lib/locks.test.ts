import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { withLock } from '../../lib/locks.ts';
import { type Progress, silentProgress } from '../../lib/progress.ts';

const only = { skip: process.platform === 'linux' ? false : 'locks are used on Linux only' };
const lockModule = join(import.meta.dirname, '../../lib/locks.ts');

describe('a lock', only, () => {
  it('serializes its holders, and does not report waiting within one process', async () => {
    const name = unique();
    const seen: string[] = [];
    const messages: string[] = [];
    const work = (who: string) => async () => {
      seen.push(`${who} in`);
      await new Promise((resolve) => setImmediate(resolve));
      seen.push(`${who} out`);
    };
    await Promise.all(['a', 'b', 'c'].map((who) => withLock(name, options(messages), work(who))));
    for (let i = 0; i < 6; i += 2)
      assert.equal(seen[i]?.slice(0, 1), seen[i + 1]?.slice(0, 1), seen.join(', '));
    assert.deepEqual(messages, []);
  });

  it('is released when the work throws', async () => {
    const name = unique();
    await assert.rejects(
      withLock(name, options(), () => Promise.reject(new Error('no'))),
      /no/,
    );
    assert.equal(await withLock(name, options(), async () => 'in'), 'in');
  });

  it('passes to a waiting process when its holder is killed, after reporting the holder', async () => {
    const name = unique();
    const holder = await spawnHolder(name);
    const messages: string[] = [];
    const waiting = withLock(name, options(messages), async () => 'in');
    await until(() => messages.length > 0);
    holder.kill('SIGKILL');
    assert.equal(await waiting, 'in');
    assert.deepEqual(messages, [
      `Process ${holder.pid} (holding) is already doing this; waiting for it to finish.`,
    ]);
  });

  it('stops waiting after an abort', async () => {
    const name = unique();
    const holder = await spawnHolder(name);
    const controller = new AbortController();
    const messages: string[] = [];
    const waiting = withLock(name, { ...options(messages), signal: controller.signal }, async () => 'in');
    await until(() => messages.length > 0);
    controller.abort(new Error('Ctrl-C'));
    await assert.rejects(waiting, /Ctrl-C/);
    holder.kill('SIGKILL');
  });
});

let count = 0;
function unique(): string {
  return `test-${process.pid}-${++count}`;
}

function options(messages: string[] = []) {
  const progress: Progress = { ...silentProgress(), say: (text) => void messages.push(text) };
  return { what: 'holding', progress };
}

/** Starts a process that holds the lock until it is killed. */
async function spawnHolder(name: string): Promise<ChildProcess> {
  const program = `
    import { withLock } from ${JSON.stringify(lockModule)};
    const progress = { step() {}, say() {} };
    await withLock(${JSON.stringify(name)}, { what: 'holding', progress }, () => {
      console.log('held');
      return new Promise(() => setInterval(() => {}, 1000));
    });`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  return child;
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
}
