import assert from 'node:assert/strict';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { mustRun } from '../../lab/host/run.ts';
import { installed, type Installed, packed, root } from '../installed/support/install.ts';

/** Installs from a git clone, so only committed files are tested. */
describe('cpr demo, installed without a checkout', () => {
  let place: string;
  let clone: string;

  beforeEach(async () => {
    place = await mkdtemp(join(tmpdir(), 'cpr-installed-'));
    clone = join(place, 'clone');
    await mustRun(['git', 'clone', '--quiet', root, clone]);
  });
  afterEach(() => rm(place, { recursive: true, force: true }));

  it('recovers the real kubelet when installed from the tarball', async () => {
    await heals(await installed(await packed(clone, place), join(place, 'global')));
  });

  it('recovers the real kubelet when installed from a git URL', async () => {
    await heals(await installed(`git+file://${clone}`, join(place, 'global')));
  });

  async function heals({ cpr }: Installed): Promise<void> {
    await rename(clone, `${clone}-away`);
    const { code, stdout, stderr } = await cpr(['demo', '--yes']);
    assert.equal(code, 0, stdout + stderr);
  }
});
