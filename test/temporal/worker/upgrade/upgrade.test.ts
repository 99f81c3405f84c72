import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { onCluster } from '../../../../activities/simulator/file.ts';
import { breakKubelet, nodeIn } from '../../../../activities/simulator/state.ts';
import { damageMemberData, fillEtcd, type TestEtcd } from '../../../activities/simulator/etcd/state.ts';
import { checkOutRelease, noRelease, releasedHashes, releases } from '../../../support/released.ts';
import { approve, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { expireCertificates } from '../../support/fault-pairs.ts';
import {
  type Recovery,
  type Runbook,
  startRecovery,
  untilApprovalRequest,
  untilFinished,
} from '../../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../../support/worker-process.ts';

/** The runbooks that every release has. */
const faults = {
  KubeletAuthRecovery: (cluster) => breakKubelet(cluster),
  NodeCertificates: expireCertificates,
  KubeletRestart: (cluster) => (nodeIn(cluster, 'master-1').hangs = 'kubelet'),
  EtcdSpace: fillEtcd,
  EtcdRecovery: (cluster) => damageMemberData(cluster, 'corrupt'),
  EtcdQuorumRestore: (cluster) => {
    for (const node of ['master-1', 'master-2']) damageMemberData(cluster, 'lost', node);
    Object.assign(cluster, { apiReachable: false, signerAlive: false });
  },
} satisfies Partial<Record<Runbook, (cluster: TestEtcd) => unknown>>;
const runbooks = Object.keys(faults) as (keyof typeof faults)[];
const clusterOf = (runbook: string) => `simulated-${runbook.toLowerCase()}`;
const unapproved = 'simulated-unapproved';

for (const released of releases)
  describe(`Runs that the worker of release ${released} started`, { skip: await noRelease(released) }, () => {
    let temporal: TestTemporal;
    let directory: string;
    let worker: WorkerProcess | undefined;
    let waiting: Recovery;
    const started = new Map<string, Recovery>();
    const killed = Promise.withResolvers<void>();
    const fileOf = (name: string) => ({ path: join(directory, `${name}.db`), name, scripts: {} });

    async function startWorker(entry?: string) {
      const policy = { soak: '0s', etcd: { seenFor: '0s', quorumAwayFor: '0s', operatorGrace: '0s' } };
      const clusters = [unapproved, ...runbooks.map(clusterOf)].map((name) => [
        name,
        { simulated: fileOf(name).path, approvals: 'open', policy },
      ]);
      const config = join(directory, 'clusters.yaml');
      await writeFile(config, JSON.stringify({ clusters: Object.fromEntries(clusters) }));
      const env = { TEMPORAL_ADDRESS: temporal.server.address };
      worker = await spawnWorker({ args: ['--config', config], env, ...(entry && { entry }) });
    }

    async function startRun(runbook: (typeof runbooks)[number], release: string) {
      const cluster = clusterOf(runbook);
      const { healthyEtcd } = await import(join(release, 'test/simulator/etcd/state.ts'));
      await onCluster(fileOf(cluster), AbortSignal.timeout(60_000), async (state) => {
        faults[runbook](Object.assign(state, healthyEtcd(cluster)));
      });
      const recovery = await startRecovery(temporal, { cluster }, runbook);
      started.set(runbook, recovery);
      const { gate } = await untilApprovalRequest(recovery);
      const approvers = ['grace', 'radia'].slice(0, gate!.votesNeeded);
      await Promise.all([
        holdAfterFirstChange(cluster),
        ...approvers.map((by) => sendResponse(recovery, unsignedResponse(gate!, by))),
      ]);
    }

    /** Locks the practice cluster's file until the released worker is killed, so that its run cannot continue. */
    function holdAfterFirstChange(cluster: string): Promise<void> {
      const held = Promise.withResolvers<void>();
      const signal = AbortSignal.timeout(120_000);
      const hold = () =>
        onCluster(fileOf(cluster), signal, async ({ effects }) => {
          if (effects.length === 0) return false;
          held.resolve();
          await killed.promise;
          return true;
        });
      const poll = async () => {
        while (!(await hold())) await sleep(100, undefined, { signal });
      };
      return Promise.race([held.promise, poll()]);
    }

    before(async () => {
      temporal = await startTestTemporal();
      directory = await mkdtemp(join(tmpdir(), 'cpr-upgrade-'));
      const release = await checkOutRelease(released, join(directory, 'release'));
      await startWorker(join(release, 'worker/main.ts'));
      waiting = await startRecovery(temporal, { cluster: unapproved });
      await Promise.all([untilApprovalRequest(waiting), ...runbooks.map((one) => startRun(one, release))]);
      await worker?.kill();
      killed.resolve();
      for (const recovery of started.values())
        assert.equal((await recovery.describe()).status.name, 'RUNNING');
      await startWorker();
    });
    after(async () => {
      await worker?.kill();
      await temporal.close();
      await rm(directory, { recursive: true });
    });

    describe('finish on this worker', { concurrency: true }, () => {
      for (const runbook of runbooks) {
        it(`${runbook} after its first change, with the released scripts and no new approval`, async () => {
          const { outcome, state } = await untilFinished(started.get(runbook)!);
          assert.equal(outcome.status, 'healed', outcome.sentence);
          assert.partialDeepStrictEqual(releasedHashes(released), state.plan!.pins.scripts);
        });
      }

      it('a plan that was waiting, with a second approval if its scripts have changed', async () => {
        const { scripts } = (await untilApprovalRequest(waiting)).plan!.pins;
        const current = Object.values(scriptHashes());
        await approve(waiting);
        if (Object.values(scripts).some((hash) => !current.includes(hash))) await approve(waiting, 'plan-2');
        assert.equal((await untilFinished(waiting)).outcome.status, 'healed');
      });
    });
  });
