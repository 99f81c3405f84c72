import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { type ProcessOptions, runProcess } from '../../lib/process.ts';

const sh = (script: string, options: ProcessOptions) => runProcess(['sh', '-c', script], options);

test('returns the exit code, stdout and the end of stderr', async () => {
  const result = await sh('cat; printf 12345 >&2; exit 3', { input: 'hello', stderrLength: 2 });
  assert.deepEqual(result, { code: 3, stdout: 'hello', stderr: '45' });
});

// A surviving child would keep stdout open, so these would not return.
for (const [limits, script, cut] of [
  [{ timeoutMs: 50 }, 'sleep 600 & wait', 'timed out after 0.05 s'],
  [{ timeoutMs: 50, maxMs: 600_000 }, 'sleep 600 & wait', 'no progress for 0.05 s'],
  [{ stdoutBytes: 10 }, 'yes & wait', 'more than 10 bytes of output'],
] as const) {
  test(`kills the process group: ${cut}`, async () => {
    const result = await sh(script, limits);
    assert.deepEqual([result.code, result.cut, result.killedBy], [undefined, cut, 'SIGKILL']);
    assert.ok(result.stdout.length <= 10);
  });
}

test('throws the abort reason, the error of the consumer, or the spawn error', async () => {
  const controller = new AbortController();
  const onSpawn = () => controller.abort(new Error('Ctrl-C'));
  await assert.rejects(sh('sleep 600', { signal: controller.signal, onSpawn }), /Ctrl-C/);
  await assert.rejects(sh('yes', { take: () => Promise.reject(new Error('disk full')) }), /disk full/);
  await assert.rejects(runProcess(['/nonexistent/command'], { input: 'x' }), { code: 'ENOENT' });
});

const failSlowly = () => setTimeout(50).then(() => Promise.reject(new Error('disk full')));

test('does not hang if the consumer fails while the pipe is full', async () => {
  await assert.rejects(sh('head -c 50000000 /dev/zero', { take: failSlowly }), /disk full/);
});

test('a slow consumer receives all output in order', async () => {
  const chunks: Buffer[] = [];
  const take = async (chunk: Buffer) => void chunks.push(await setTimeout(1, chunk));
  assert.equal((await sh('seq 50000', { take })).stdout, '');
  assert.equal(Buffer.concat(chunks).toString(), (await sh('seq 50000', {})).stdout);
});

test('only an attended command stays in this process group, which owns the terminal', async () => {
  const leadsGroup = '[ $(ps -o pgid= -p $$) -eq $$ ]';
  assert.equal((await sh(leadsGroup, {})).code, 0);
  assert.equal((await sh(leadsGroup, { attended: true })).code, 1);
});
