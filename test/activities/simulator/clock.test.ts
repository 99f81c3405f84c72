import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { inspectionOf } from '../../../activities/etcd-quorum-restore/simulated-inspection.ts';
import { requireEtcd } from '../../../activities/simulator/etcd/state.ts';
import { onCluster } from '../../../activities/simulator/file.ts';
import { injectFault } from '../../../activities/simulator/practice.ts';
import { summaryOf } from '../../../domain/pages/summaries.ts';
import { quorumPlan } from '../../support/etcd/quorum.ts';

it('a practice restore keeps data from shortly before the fault, and ages without a new plan', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.parse('2031-05-06T03:00:00Z') });
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-practice-'));
  const file = { path: join(directory.path, 'prod.db'), name: 'prod', scripts: {} };
  await injectFault(file, 'etcd-quorum-lost');
  const planNow = () =>
    onCluster(file, t.signal, async (cluster) =>
      quorumPlan(inspectionOf(requireEtcd(cluster), new Date()), {}, { now: new Date().toISOString() }),
    );
  const plan = await planNow();
  assert.match(
    summaryOf(plan, Date.now()).impact,
    /^The data to restore is 15 min old\. Kept: .*2031-05-06.02:45/,
  );
  t.mock.timers.tick(10.5 * 60_000);
  assert.deepEqual(await planNow(), plan);
  assert.match(summaryOf(plan, Date.now()).impact, /is 25 min old/);
  assert.match(summaryOf(plan).impact, /^Kept/);
});
