import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, it } from 'node:test';
import { promisify } from 'node:util';
import { terminalProgress } from '../../../lib/progress.ts';
import { resolveTemporalBinary } from '../../../worker/local-server/binary.ts';

const cpr = new URL('../../../client/main.ts', import.meta.url).pathname;

let home: string;
before(async () => {
  home = await mkdtemp(join(tmpdir(), 'cpr-demo-'));
});
after(() => rm(home, { recursive: true, force: true }));

it('cpr demo --simulated recovers a control plane with only Node and the temporal command, and leaves only its report and log', async () => {
  const env = {
    HOME: home,
    PATH: '/usr/bin:/bin',
    TEMPORAL_CLI_PATH: await resolveTemporalBinary({ progress: terminalProgress() }),
    // The user's own settings, which the demo must ignore.
    TEMPORAL_ADDRESS: '127.0.0.1:1',
    CPR_CONFIG: '/nonexistent/clusters.yaml',
  };
  const args = [cpr, 'demo', '--simulated', '--yes', '-o', 'json'];
  // Rejects on a nonzero exit code.
  const { stdout } = await promisify(execFile)(process.execPath, args, { env, cwd: home, timeout: 180_000 });
  const { outcome, report } = JSON.parse(stdout) as { outcome: { status: string }; report: string };
  assert.equal(outcome.status, 'healed');
  assert.match(await readFile(report, 'utf8'), /^# .*simulated-prod/);
  const kept = await readdir(join(home, '.cache', 'control-plane-recovery', 'demo'));
  assert.deepEqual(kept.map((name) => name.replace(/\d.*Z/, '')).toSorted(), ['incident-.md', 'worker.log']);
  assert.deepEqual(await readdir(home), ['.cache']);
});
