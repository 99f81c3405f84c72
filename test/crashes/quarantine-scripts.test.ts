import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import {
  killBefore,
  master,
  quarantined,
  run,
  type Script,
  treeOf,
} from '../activities/support/etcd/quarantine.ts';
import type { FakeNode } from '../activities/support/fakes/node.ts';

/** Kills the script before each change in turn, until a run completes. `again` must recover after each kill. */
async function killedAnywhere(
  make: () => Promise<FakeNode>,
  script: Script,
  again: (on: FakeNode, at: number) => Promise<void>,
): Promise<number> {
  for (let n = 1; n < 60; n++) {
    const on = await make();
    killBefore(on, n);
    const survived = await run(on, script).then(
      () => true,
      () => false,
    );
    if (survived && existsSync(join(on.root, 'fake/die'))) return n - 1;
    await again(on, n);
  }
  return assert.fail('the script never completed');
}

describe('quarantine-etcd.sh', { concurrency: true }, () => {
  it('reaches the same result after it was killed at any point', async (t) => {
    const uninterrupted = master(t);
    await run(uninterrupted, 'quarantine-etcd.sh');
    const wanted = treeOf(uninterrupted);
    const kills = await killedAnywhere(
      async () => master(t),
      'quarantine-etcd.sh',
      async (on, at) => {
        await run(on, 'quarantine-etcd.sh');
        assert.deepEqual(treeOf(on), wanted, `killed at change ${at}`);
      },
    );
    assert.ok(kills > 8, `it was killed at ${kills} points`);
  });

  it('can be rolled back after it was killed at any point', async (t) => {
    const wanted = treeOf(master(t));
    await killedAnywhere(
      async () => master(t),
      'quarantine-etcd.sh',
      async (on, at) => {
        await run(on, 'restore-etcd.sh');
        assert.deepEqual(treeOf(on), wanted, `killed at change ${at}`);
      },
    );
  });
});

describe('restore-etcd.sh', () => {
  it('reaches the same result after it was killed at any point', async (t) => {
    const wanted = treeOf(master(t));
    const kills = await killedAnywhere(
      () => quarantined(t),
      'restore-etcd.sh',
      async (on, at) => {
        await run(on, 'restore-etcd.sh');
        assert.deepEqual(treeOf(on), wanted, `killed at change ${at}`);
      },
    );
    assert.ok(kills > 8, `it was killed at ${kills} points`);
  });
});
