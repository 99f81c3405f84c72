import assert from 'node:assert/strict';
import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { newestSnapshot } from '../../../../activities/cluster/control-plane/newest-snapshot.ts';
import { observeNode } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { fakeNode } from '../../support/fakes/node.ts';

const on = (snapshot: object) => known(snapshot, 'ssh');

async function valueOf(...observations: object[]) {
  const found = await newestSnapshot({ name: 'lab' }, observations as never);
  return found.known ? found.value : 'unknown';
}

describe('the newest etcd snapshot', { concurrency: 4 }, () => {
  it('is found in the OpenShift and cpr backup directories, ignoring empty files', async (t) => {
    const node = fakeNode(t);
    const observe = () => observeNode(node.transport, 'master-1', {});
    assert.equal((await observe()).snapshot, 'none');
    const snapshots = {
      'home/core/assets/backup/snapshot_2026-11-20_081502.db': '2026-11-20T08:15:02Z',
      'var/lib/etcd-recovery/run-1/snapshot.db': '2026-11-19T08:15:02Z',
    };
    for (const [file, time] of Object.entries(snapshots)) {
      node.write(file, 'data');
      utimesSync(join(node.root, file), new Date(time), new Date(time));
    }
    node.write('home/core/backup/snapshot_2026-11-21_081502.db', '');
    assert.deepEqual((await observe()).snapshot, {
      takenAt: '2026-11-20T08:15:02.000Z',
      where: 'master-1:/home/core/assets/backup/snapshot_2026-11-20_081502.db',
    });
  });

  it('is the newest across masters, and is `none` only if every master reports none', async () => {
    const [old, late] = ['2026-11-19', '2026-11-20'].map((takenAt) => ({ takenAt, where: takenAt }));
    const unreachable = unknown('connection refused', 'ssh');
    assert.equal(
      await valueOf(on({ snapshot: old }) as never, on({ snapshot: late }) as never, unreachable),
      late,
    );
    assert.equal(await valueOf(on({ snapshot: 'none' }) as never, on({ snapshot: 'none' })), 'none');
    assert.equal(await valueOf(on({ snapshot: 'none' }) as never, unreachable), 'unknown');
    assert.equal(await valueOf(on({ snapshot: 'none' }) as never, on({})), 'unknown', 'an older script');
  });
});
