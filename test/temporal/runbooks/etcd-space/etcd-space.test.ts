import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  etcdMasterIn,
  fillEtcd,
  healthyEtcd,
  type TestEtcd,
} from '../../../activities/simulator/etcd/state.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { abort, approve, retry } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = [
  'full',
  'objects',
  'gone',
  'dying',
  'raced',
  'stopped',
  'halfway',
  'refilled',
  'large',
  'lost',
];

describe('EtcdSpace', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(names);

  async function approvedRun(cluster: TestEtcd, arrange?: (simulator: Simulator) => void) {
    arrange?.(recoveries.host(cluster));
    const recovery = await recoveries.start(cluster, {}, 'EtcdSpace');
    await approve(recovery);
    return recovery;
  }

  it('is proposed by the health check, and etcd accepts writes again after one approval', async () => {
    const cluster = fillEtcd(healthyEtcd('full'));
    recoveries.host(cluster);
    const found = await checkHealth(recoveries, 'full');
    assert.deepEqual(codesOf(found), ['EtcdOutOfSpace']);
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'full');
    assert.deepEqual([(await untilApprovalRequest(recovery)).runbook, cluster.effects], ['EtcdSpace', []]);

    await approve(recovery);
    const { outcome, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, recoveryEffects);
    assert.match(
      outcome.handOver ?? '',
      /^The database uses 9 MiB of 64 MiB \(14%\)/,
      'the outcome shows how full the database is',
    );
    assert.match(report, /etcd snapshot at revision 80050.*sudo rm -rf/);
    assert.deepEqual(codesOf(await checkHealth(recoveries, 'full')), []);
    await recordHistory(recovery, 'space-healed');
  });

  it('blocks if live objects fill etcd, and continues once some are deleted', async () => {
    const cluster = fillEtcd(healthyEtcd('objects'), { objects: 60, history: 3 });
    const recovery = await approvedRun(cluster, () => {});
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['objects-fit', 'LiveObjectsFill']);
    assert.match(blocked.error, /configmaps \(64 objects, 60 MiB\)/);
    assert.match(blocked.advice, /works for ConfigMaps.*does not work for Pods/);
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    assert.deepEqual(cluster.effects, ['snapshot through master-0', 'compact'], 'no member is touched');

    const database = cluster.model.database!;
    const [configMaps] = database.objects;
    database.historyBytes = 50 * 1024 ** 2;
    configMaps!.bytes -= database.historyBytes;
    await retry(recovery, 'objects-fit');
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, ['snapshot through master-0', 'compact', ...recoveryEffects.slice(1)]);
    await recordHistory(recovery, 'space-blocked-then-retried');
  });

  it('does nothing if the alarm was disarmed before approval', async () => {
    const cluster = fillEtcd(healthyEtcd('gone'));
    recoveries.host(cluster);
    const recovery = await recoveries.start(cluster, {}, 'EtcdSpace');
    await untilApprovalRequest(recovery);
    cluster.model.alarms = undefined;
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'resolved');
    assert.deepEqual(cluster.effects, []);
  });

  it('touches no other member when one dies between two defragmentations, and continues when it is back', async () => {
    const cluster = fillEtcd(healthyEtcd('dying'));
    const dead = etcdMasterIn(cluster, 'master-2');
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.before('defragmentNext', 2, () => (dead.stopped = true)),
    );
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'defragment');
    assert.match(blocked.error, /on master-2 does not respond/);
    assert.deepEqual(cluster.effects, recoveryEffects.slice(0, 3));
    dead.stopped = false;
    await retry(recovery, 'defragment');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects, recoveryEffects);
  });

  it('repeats nothing that was done manually in the meantime', async () => {
    const cluster = fillEtcd(healthyEtcd('raced'));
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.before('compactEtcd', 1, () => {
        const database = cluster.model.database!;
        database.historyBytes = 0;
        database.fileBytes['master-1'] = database.objects[0]!.bytes;
      }),
    );
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const doneManually = ['compact', 'defragment master-1'];
    assert.deepEqual(
      cluster.effects,
      recoveryEffects.filter((effect) => !doneManually.includes(effect)),
    );
  });

  it('can be aborted after compaction, and reports the remaining work', async () => {
    const cluster = fillEtcd(healthyEtcd('stopped'));
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.fail('defragmentNext', 'NodeScriptFailed', 10),
    );
    const { pastPointOfNoReturn } = await untilBlocked(recovery);
    assert.match(pastPointOfNoReturn?.abortMeans ?? '', /rejects writes/);
    await abort(recovery);
    const { outcome } = await recovery.result();
    assert.equal(outcome.status, 'aborted');
    assert.match(outcome.handOver ?? '', /Still to do: .*Disarm the NOSPACE alarm.*cpr recover stopped/);
  });

  it('stops between two members when it is aborted while one is defragmented', async () => {
    const cluster = fillEtcd(healthyEtcd('halfway'));
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.intercept('defragmentNext', async (perform, call) => {
        if (call === 1) await abort(latestRun(recoveries, 'halfway'));
        return await perform();
      }),
    );
    const { outcome } = await recovery.result();
    assert.equal(outcome.status, 'aborted', outcome.sentence);
    assert.deepEqual(cluster.effects, recoveryEffects.slice(0, 3));
  });

  it('compacts again if etcd fills up again before verification', async () => {
    const cluster = fillEtcd(healthyEtcd('refilled'));
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.before('proveSpace', 1, () => fillEtcd(cluster)),
    );
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['verify', 'NotYetHealthy']);
    await retry(recovery, 'verify');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects, [...recoveryEffects, ...recoveryEffects.slice(1)]);
  });

  it('runs each action once, even if the worker dies afterward and never responds', async () => {
    const cluster = fillEtcd(healthyEtcd('lost'));
    const over = Promise.withResolvers<never>();
    over.promise.catch(() => {});
    const recovery = await approvedRun(cluster, (simulator) => {
      for (const action of ['compactEtcd', 'defragmentNext', 'disarmNoSpace'] as const)
        simulator.intercept(action, async (perform, call) => {
          const reply = await perform();
          return call === 1 ? await over.promise : reply;
        });
    });
    try {
      const { outcome } = await untilFinished(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.deepEqual(cluster.effects, recoveryEffects);
    } finally {
      over.reject(new Error('the test is over'));
    }
  });

  it('is not started for a database that is large and has no alarm', async () => {
    const cluster = fillEtcd(healthyEtcd('large'));
    cluster.model.alarms = undefined;
    recoveries.host(cluster);
    const found = await checkHealth(recoveries, 'large');
    assert.deepEqual([codesOf(found), found.recovery], [['EtcdDatabaseLarge'], undefined]);
    const run = await recoveries.start(cluster, {}, 'EtcdSpace');
    const { outcome } = await untilFinished(run);
    assert.deepEqual([outcome.status, outcome.reason], ['refused', 'EtcdHasRoom']);
    assert.deepEqual(cluster.effects, []);
  });
});

/** Followers first. */
const recoveryEffects = [
  'snapshot through master-0',
  'compact',
  'defragment master-1',
  'defragment master-2',
  'defragment master-0',
  'disarm',
];
