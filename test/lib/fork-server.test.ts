import assert from 'node:assert/strict';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runInForkServer } from '../../lib/fork-server/client.ts';
import { isAlive, runProcess } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';

const sh = (script: string, options = {}) =>
  runInForkServer(['sh', '-c', script], { timeoutMs: 600_000, ...options });
const exitWith = (code: number) =>
  sh('cat; echo $PPID >&2; exit $CODE', { input: `é${code}`, env: { CODE: String(code) } });
const serverPid = async () => Number((await sh('echo $PPID')).stdout);

/** Whether the command got this input, and was started by the server. */
async function echoes(input: Buffer[]): Promise<boolean> {
  const { stdout, stderr } = await sh('cat; echo $PPID >&2', { input });
  return stdout === input.join('') && Number(stderr) !== process.pid;
}

describe('The fork server', () => {
  it('gives concurrent commands their own input, environment and result', async () => {
    const pid = await serverPid();
    assert.notEqual(pid, process.pid);
    assert.deepEqual(
      await Promise.all([0, 1, 2].map(exitWith)),
      [0, 1, 2].map((code) => ({ code, stdout: `é${code}`, stderr: `${pid}\n` })),
    );
  });

  it('passes on the parts of an input in order, also if they repeat or are too many to keep', async () => {
    const large = Array.from({ length: 12 }, (_, index) => Buffer.alloc(100_000, 97 + index));
    const inputs = [...large, ...large].map((part, index) => [Buffer.from(`${index}`), part]);
    assert.ok((await Promise.all(inputs.map(echoes))).every(Boolean));

    process.kill(await serverPid(), 'SIGKILL');
    await serverPid();
    assert.ok(await echoes(inputs[1]!), 'a new server has kept nothing');
  });

  it('enforces limits, and reports a missing program', async () => {
    const { cut } = await sh('yes & wait', { stdoutBytes: 10 });
    assert.equal(cut, 'more than 10 bytes of output');
    await assert.rejects(runInForkServer(['/nonexistent/command'], { timeoutMs: 600_000 }), {
      code: 'ENOENT',
    });
  });

  it('stops a command that is aborted', async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-fork-'));
    const file = join(directory.path, 'pid');
    const stop = new AbortController();
    const running = sh(`echo $$ >${file}; exec sleep 600`, { signal: stop.signal });
    const pid = await poll(() => readFile(file, 'utf8').then(Number, () => 0), { everyMs: 10 });
    stop.abort(new Error('Ctrl-C'));
    await assert.rejects(running, /Ctrl-C/);
    assert.equal(isAlive(pid), false);
  });

  for (const signal of ['SIGKILL', 'SIGSTOP']) {
    it(`is replaced after ${signal}, and the command is run directly`, async ({ mock }) => {
      const pid = await serverPid();
      process.kill(pid, signal);
      if (signal === 'SIGSTOP') mock.timers.enable({ apis: ['setTimeout'] });
      const running = serverPid();
      if (signal === 'SIGSTOP') mock.timers.runAll();
      mock.timers.reset();
      assert.equal(await running, process.pid);
      assert.ok(![pid, process.pid].includes(await serverPid()));
    });
  }

  it('keeps its parent alive only while a command runs', async () => {
    const client = import.meta.resolve('../../lib/fork-server/client.ts');
    const script = `import('${client}').then((fork) => fork.runInForkServer(['echo', 'done'], { timeoutMs: 600000 }))
      .then(({ stdout }) => process.stdout.write(stdout))`;
    const { code, stdout } = await runProcess([process.execPath, '-e', script], {});
    assert.deepEqual([code, stdout], [0, 'done\n']);
  });
});
