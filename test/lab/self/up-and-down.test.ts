import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLab } from '../../../lab/lab.ts';
import { labSettings } from '../../../lab/settings.ts';
import { hostState } from '../support/checks/host-state.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

/** Uses a second lab, so that the lab shared by the other tests is not affected. */
const ENV = { ...process.env, CPR_LAB_NAME: 'second', CPR_LAB_SUBNET: '10.97.0' };
const settings = labSettings(ENV);
const CPR = join(import.meta.dirname, '../../../client/main.ts');

const before = await hostState();
assert.ok(!existsSync(settings.dir), `an earlier run left ${settings.dir} behind`);
afterEach(() => lab('down').ended);

/**
 * When to kill: a progress line and a delay in ms. Covers early startup and running systemd and containerd instances.
 */
const MOMENTS = [
  [/… files for the nodes/, 150],
  [/… nodes booted/, 100],
  [/… nodes booted/, 1000],
  [/… container images/, 0],
  [/… container images/, 3000],
] as const;

for (const [line, delay] of MOMENTS) {
  test(`after SIGKILL ${delay} ms after "${line.source}", lab down restores the machine to its previous state`, async () => {
    const up = lab('up');
    await up.untilOutput(line);
    await sleep(delay);
    up.child.kill('SIGKILL');
    await up.ended;
    assert.equal((await lab('down').ended).code, 0);
    assert.deepEqual(await hostState(), before);
    assert.ok(!existsSync(settings.dir));
  });
}

test('lab up removes a killed lab and reports it, and Ctrl-C takes the new lab down and exits with 2', async () => {
  const killed = lab('up');
  await killed.untilOutput(/… container images/);
  killed.child.kill('SIGKILL');
  await killed.ended;
  assert.equal((await lab('status').ended).code, 3);

  const up = lab('up');
  await up.untilOutput(/… container images/);
  up.child.kill('SIGINT');
  const { code, output } = await up.ended;
  assert.match(output, /partially started lab removed/);
  assert.match(output, /… lab removed/);
  assert.equal(code, 2);
  assert.deepEqual(await hostState(), before);
  assert.ok(!existsSync(settings.dir));
});

test('a concurrent lab up waits and reports the process that it is waiting for', async () => {
  const first = lab('up');
  await first.untilOutput(/… files for the nodes/);
  const second = lab('up');
  await second.untilOutput(new RegExp(`Process ${first.child.pid} .* is already doing this`));
  second.child.kill('SIGINT');
  assert.equal((await second.ended).code, 2);
  first.child.kill('SIGINT');
  await first.ended;
  assert.deepEqual(await hostState(), before);
});

test('a lab with the same name from another cache directory is neither reused nor taken down', async () => {
  const env = { XDG_CACHE_HOME: mkdtempSync(join(tmpdir(), 'cpr-cache-')), CPR_LAB_NAME: labSettings().name };
  const up = await lab('up', env).ended;
  assert.equal(up.code, 1);
  assert.match(up.output, /A lab with the same name is already running from .*CPR_LAB_NAME/s);
  const down = await lab('down', env).ended;
  assert.equal(down.code, 1);
  assert.match(down.output, /belongs to .*, in another cache directory/);
  assert.ok(await openLab(), 'the lab is still running');
  rmSync(env.XDG_CACHE_HOME, { recursive: true });
});

interface Running {
  child: ChildProcess;
  /** Resolves when a progress line matches, and rejects if the process exits first. */
  untilOutput(pattern: RegExp): Promise<void>;
  ended: Promise<{ code: number | null; output: string }>;
}

function lab(command: string, env: NodeJS.ProcessEnv = {}): Running {
  const child = spawn(process.execPath, [CPR, 'lab', command], {
    env: { ...ENV, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const seen: string[] = [];
  const lines = createInterface({ input: child.stderr }).on('line', (line) => seen.push(line));
  const ended = once(child, 'close').then(([code]) => ({
    code: code as number | null,
    output: seen.join('\n'),
  }));
  const untilOutput = async (pattern: RegExp): Promise<void> => {
    const over = new AbortController();
    void ended.then(() => over.abort());
    while (!seen.some((line) => pattern.test(line))) {
      await once(lines, 'line', { signal: over.signal }).catch(() => {
        if (over.signal.aborted)
          assert.fail(`exited without printing ${pattern.source}:\n${seen.join('\n')}`);
      });
    }
  };
  return { child, untilOutput, ended };
}
