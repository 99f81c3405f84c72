import assert from 'node:assert/strict';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { mustRun } from '../../../lib/process.ts';
import { installed, type Installed, packed, root } from '../../installed/support/install.ts';

/** Installs from a git clone, so only committed files are tested. */
describe('cpr demo, installed without a checkout', () => {
  let directory: string;
  let clone: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-installed-'));
    clone = join(directory, 'clone');
    await mustRun(['git', 'clone', '--quiet', root, clone]);
  });
  afterEach(() => rm(directory, { recursive: true, force: true }));

  it('recovers the real kubelet when installed from the tarball', async () => {
    await assertDemoRecovers(await installed(await packed(clone, directory), join(directory, 'global')));
  });

  it('recovers the real kubelet when installed from a git URL', async () => {
    await assertDemoRecovers(await installed(`git+file://${clone}`, join(directory, 'global')));
  });

  async function assertDemoRecovers({ cpr }: Installed): Promise<void> {
    await rename(clone, `${clone}-away`);
    const { code, stdout, stderr } = await cpr(['demo', '--yes']);
    assert.equal(code, 0, stdout + stderr);
  }
});
