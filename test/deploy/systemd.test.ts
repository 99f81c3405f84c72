import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { units } from '../../client/setup/host/layout.ts';
import { thisMachine } from '../../lab/host/requirements.ts';
import { run } from '../../lib/process.ts';
import { workerExitCodes } from '../../worker/errors.ts';

const root = join(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'cpr-units-'));
after(() => rmSync(directory, { recursive: true, force: true }));
const skip = thisMachine().has('systemd-analyze') ? false : 'systemd-analyze is not installed';

for (const name of ['cpr-worker.service', 'cpr-serve.service']) {
  const unit = readFileSync(join(root, 'deploy/systemd', name), 'utf8');

  test(`${name} is not restarted after a configuration error`, () => {
    const [, prevented] = /^RestartPreventExitStatus=(.*)$/m.exec(unit) ?? [];
    assert.equal(prevented, String(workerExitCodes.BadConfiguration));
  });
}

for (const name of [units.worker, units.serve, units.temporal, units.postgres]) {
  const unit = readFileSync(join(root, 'deploy/systemd', name), 'utf8');

  test(`${name} passes systemd-analyze verify and has a low exposure score`, { skip }, async () => {
    const file = join(directory, name);
    // The program may not be installed here.
    writeFileSync(file, unit.replace(/^ExecStart=\S+/m, `ExecStart=${join(root, 'bin/cpr')}`));
    const { code, stderr } = await run(['systemd-analyze', 'verify', '--man=no', file]);
    assert.deepEqual([code, stderr], [0, '']);
    // Exposure ranges from 0 (fully sandboxed) to 100.
    const review = await run(['systemd-analyze', 'security', '--offline=yes', '--threshold=20', file]);
    assert.equal(review.code, 0, review.stdout);
  });
}
