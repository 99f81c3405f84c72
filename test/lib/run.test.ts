import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { mustRun, run } from '../../lib/process.ts';

describe('running a command', () => {
  it('passes input and returns the exit code, stdout and stderr', async () => {
    const result = await run(['sh', '-c', 'cat; echo oops >&2; exit 3'], { input: 'hello' });
    assert.deepEqual(result, { code: 3, stdout: 'hello', stderr: 'oops\n' });
  });

  it('with mustRun reports the command, its exit code and the end of stderr on failure', async () => {
    const failing = mustRun(['sh', '-c', 'echo first >&2; echo last >&2; exit 7']);
    await assert.rejects(failing, (error: Error) => {
      assert.match(error.message, /^sh -c .* exited with code 7\n/);
      assert.match(error.message, / {4}last$/);
      return true;
    });
  });

  it('reports that the command is not installed', async () => {
    // An absolute path, because an unreadable directory on the PATH turns ENOENT into EACCES.
    await assert.rejects(run(['/no-such-command']), /^Error: \/no-such-command is not installed$/);
  });

  it('streams output lines', async () => {
    const lines: string[] = [];
    await run(['sh', '-c', 'echo a; echo b >&2'], {
      onLine: (line, stream) => lines.push(`${stream} ${line}`),
    });
    assert.deepEqual(lines.sort(), ['stderr b', 'stdout a']);
  });

  it('kills the command and its children on abort', async () => {
    const controller = new AbortController();
    let grandchild = 0;
    const onLine = (line: string) => {
      grandchild = Number(line);
      controller.abort(new Error('Ctrl-C'));
    };
    const running = run(['sh', '-c', 'sleep 100 & echo $!; wait'], { signal: controller.signal, onLine });
    await assert.rejects(running, /Ctrl-C/);
    while (await isAlive(grandchild)) await setTimeout(5);
  });

  it('kills the command on timeout and reports the limit', async () => {
    await assert.rejects(
      run(['sleep', '100'], { timeoutMs: 50 }),
      /^Error: sleep 100 timed out after 0.05 s$/,
    );
  });

  it('does not start if the signal is already aborted', async () => {
    await assert.rejects(run(['true'], { signal: AbortSignal.abort(new Error('Ctrl-C')) }), /Ctrl-C/);
  });
});

/** A zombie process counts as dead. */
async function isAlive(pid: number): Promise<boolean> {
  const { stdout } = await run(['ps', '-o', 'stat=', '-p', String(pid)]);
  return stdout.trim() !== '' && !stdout.includes('Z');
}
