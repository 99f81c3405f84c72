import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { onCluster } from '../../../activities/simulator/file.ts';
import type { SimulatedCluster } from '../../../activities/simulator/state.ts';

describe('the file of a simulated cluster', () => {
  let directory: string;
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-practice-'));
  });
  after(() => rm(directory, { recursive: true, force: true }));

  const on = <T>(path: string, work: (cluster: SimulatedCluster) => T | Promise<T>) =>
    onCluster(
      { path: join(directory, path), name: 'simulated-a', scripts: { 'a.sh': '0a' } },
      AbortSignal.timeout(20_000),
      async (cluster) => work(cluster),
    );

  it('is created with one broken kubelet, and recreated after deletion', async () => {
    const certificates = () =>
      on('new.db', ({ nodes }) => Object.values(nodes).map(({ certificate }) => certificate));
    assert.deepEqual(await certificates(), ['present', 'missing', 'present']);
    await on('new.db', ({ nodes }) => {
      nodes['master-1']!.certificate = 'present';
    });
    assert.deepEqual(await certificates(), ['present', 'present', 'present']);
    await rm(join(directory, 'new.db'));
    assert.deepEqual(await certificates(), ['present', 'missing', 'present']);
  });

  it('loses no change from concurrent actions', async () => {
    const actions = Array.from({ length: 12 }, (_, index) => `action ${index}`);
    await Promise.all(
      actions.map((action) =>
        on('shared.db', async ({ effects }) => {
          await sleep(5);
          effects.push(action);
        }),
      ),
    );
    assert.deepEqual(new Set(await on('shared.db', ({ effects }) => effects)), new Set(actions));
  });

  it('keeps the partial effects of a failed action', async () => {
    const failing = on('failing.db', ({ effects }) => {
      effects.push('half');
      throw new Error('no more');
    });
    await assert.rejects(failing, /no more/);
    assert.deepEqual(await on('failing.db', ({ effects }) => effects), ['half']);
  });

  it('is named in the error, with a fix, if it is corrupt', async () => {
    await writeFile(join(directory, 'damaged.db'), 'no database at all, '.repeat(200));
    await assert.rejects(
      on('damaged.db', () => {}),
      /damaged\.db cannot be used: file is not a database\. Delete the file to have it recreated/,
    );
  });

  it('cannot be created without its directory', async () => {
    await assert.rejects(
      on('nowhere/a.db', () => {}),
      /nowhere\/a\.db cannot be used: unable to open/,
    );
  });
});
