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

it('without root, cpr demo recovers a simulated control plane with only Node and the temporal command, and leaves only its report and log', async () => {
  const env = {
    HOME: home,
    PATH: '/usr/bin:/bin',
    TEMPORAL_CLI_PATH: await resolveTemporalBinary({ progress: terminalProgress() }),
    // The user's own settings, which the demo must ignore.
    TEMPORAL_ADDRESS: '127.0.0.1:1',
    CPR_CONFIG: '/nonexistent/clusters.yaml',
  };
  // In a user namespace, root becomes nobody but can still read the checkout.
  const asUser = process.getuid?.() === 0 ? ['unshare', '--user'] : [];
  const [command, ...args] = [...asUser, process.execPath, cpr, 'demo', '--yes', '-o', 'json'];
  // Rejects on a nonzero exit code.
  const { stdout, stderr } = await promisify(execFile)(command, args, { env, cwd: home, timeout: 180_000 });
  assert.match(stderr, /^The lab requires .* This demo is simulated\.$/m);
  const { outcome, report } = JSON.parse(stdout) as { outcome: { status: string }; report: string };
  assert.equal(outcome.status, 'healed');
  assert.match(await readFile(report, 'utf8'), /^# .*simulated-prod/);
  const kept = await readdir(join(home, '.cache', 'control-plane-recovery', 'demo'));
  assert.deepEqual(kept.map((name) => name.replace(/\d.*Z/, '')).toSorted(), ['incident-.md', 'worker.log']);
  assert.deepEqual(await readdir(home), ['.cache']);
});
