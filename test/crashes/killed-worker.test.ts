import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Worker } from '@temporalio/worker';
import { overridesOf } from '../../activities/simulator/etcd/operator.ts';
import { workflowBundle } from '../../worker/bundle.ts';
import { changeMemberAddress, healthyEtcd, type TestEtcd } from '../activities/simulator/etcd/state.ts';
import { brokenCluster, nodeIn, type TestCluster } from '../activities/simulator/state.ts';
import { afterLongShutdown } from '../support/certificates.ts';
import { clusterWithWorkers } from '../support/kubelet/stalls.ts';
import { approve } from '../temporal/support/approvals/commands.ts';
import { kubeletRecoveryEffects } from '../temporal/support/effects.ts';
import {
  type Runbook,
  startRecovery,
  untilApprovalRequest,
  untilFinished,
} from '../temporal/support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../temporal/support/temporal.ts';
import { spawnWorker } from '../temporal/support/worker-process.ts';

/** A fault, and every change that its recovery makes, in order. */
interface Incident {
  runbook: Runbook;
  break: (name: string) => TestCluster;
  effects: string[];
}

const kubelet: Incident = {
  runbook: 'KubeletAuthRecovery',
  break: brokenCluster,
  effects: kubeletRecoveryEffects,
};

const etcd: Incident = {
  runbook: 'EtcdRecovery',
  break: (name) => changeMemberAddress(healthyEtcd(name)),
  effects: [
    'snapshot through master-0',
    'copy off node',
    'pause masters',
    'remove 8e9e05c52164694f',
    'set etcd-unsafe-override',
    'put back etcd-unsafe-override',
    'resume masters',
  ],
};

const hungKubelet: Incident = {
  runbook: 'KubeletRestart',
  break: (name) => {
    const cluster = clusterWithWorkers(name);
    nodeIn(cluster, 'master-1').hangs = 'kubelet';
    return cluster;
  },
  effects: ['keep traces master-1', 'restart master-1'],
};

const certificates: Incident = {
  runbook: 'NodeCertificates',
  break: (name) => afterLongShutdown(name, []),
  effects: ['master-0', 'master-1', 'master-2'].flatMap((node) => [
    `approve client ${node}`,
    `approve serving ${node}`,
  ]),
};

/** The worker stops at this point, logs that it did, and is killed, so no test relies on a delay. */
const killPoints = [
  // Just after the last approval, before the first change.
  [kubelet, 'before', 'backUpKubelet'],
  [kubelet, 'after', 'approveKubeletCsr'],
  [hungKubelet, 'after', 'restartStalledKubelet'],
  [etcd, 'after', 'removeMember'],
  [etcd, 'after', 'setLease'],
  [certificates, 'after', 'approveNodes'],
] as const;

const entry = new URL('../temporal/support/simulated-worker.ts', import.meta.url).pathname;

describe('A worker killed with SIGKILL', { concurrency: true, timeout: 540_000 }, () => {
  let temporal: TestTemporal;
  let directory: string;
  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-killed-'));
  });
  after(async () => {
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  // Concurrent on purpose: the workers share the queue `runbooks`, so each kill also interrupts other runs.
  for (const [{ runbook, break: breakCluster, effects }, when, activity] of killPoints) {
    it(`${when} the effect of ${activity} is replaced, and ${runbook} resumes and makes each change once`, async (t) => {
      const name = `${activity}-${when}`.toLowerCase();
      const file = join(directory, `${name}.json`);
      await writeFile(file, JSON.stringify(breakCluster(name)));
      const env = { TEMPORAL_ADDRESS: temporal.server.address };
      const spawn = async (...held: string[]) => {
        const worker = await spawnWorker({ entry, args: [file, ...held], env });
        t.after(() => worker.kill());
        return worker;
      };

      const first = await spawn(activity, when);
      const recovery = await startRecovery(temporal, { cluster: name }, runbook);
      await approve(recovery);
      await first.untilLogged(({ held }) => held === activity);
      await first.kill();
      await spawn();
      const { outcome } = await untilFinished(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      const left = JSON.parse(await readFile(file, 'utf8')) as TestEtcd;
      if (runbook === 'EtcdRecovery') {
        left.effects = left.effects.filter((effect) => !effect.startsWith('operator'));
        assert.equal(overridesOf(left), undefined, 'no override is left');
      }
      assert.deepEqual(left.effects, effects);
    });
  }
});

// The query waits 3 s for the dead worker. The recheck's timer fires meanwhile, and the query takes that event to the
// other worker before the event's workflow task has started.
it('a waiting run still replays if it is queried just after its worker was killed', async (t) => {
  const temporal = await startTestTemporal();
  const directory = await mkdtemp(join(tmpdir(), 'cpr-killed-'));
  const [file, cluster] = [join(directory, 'cluster.json'), brokenCluster('queried')];
  await writeFile(
    file,
    JSON.stringify({ ...cluster, policy: { ...cluster.policy, reobserveEveryMs: 2500 } }),
  );
  const options = { entry, args: [file], env: { TEMPORAL_ADDRESS: temporal.server.address } };
  const workers = await Promise.all([spawnWorker(options), spawnWorker(options)]);
  t.after(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  const recovery = await startRecovery(temporal, { cluster: cluster.name });
  await untilApprovalRequest(recovery);
  const tasks = (await recovery.fetchHistory()).events!.map(
    (event) => event.workflowTaskStartedEventAttributes,
  );
  const identity = tasks.findLast(Boolean)!.identity!;
  await workers.find(({ pid }) => identity.includes(`/${pid}/`))!.kill();
  // The second query, in `approve`, waits for the workflow task, so that the approval is not part of that task.
  await untilApprovalRequest(recovery);
  await approve(recovery);
  assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  const history = await recovery.fetchHistory();
  await Worker.runReplayHistory({ workflowBundle: await workflowBundle() }, history, recovery.workflowId);
});
