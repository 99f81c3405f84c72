import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { type PracticeFault, practiceFaults } from '../../../activities/simulator/faults.ts';
import type { RunState } from '../../../domain/run/run.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { until } from '../support/processes.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

const faults = Object.entries<PracticeFault>(practiceFaults);

describe('Rehearsing on practice clusters', { concurrency: true, timeout: 540_000 }, () => {
  let temporal: TestTemporal;
  let worker: WorkerProcess;
  let directory: string;
  let env: NodeJS.ProcessEnv;
  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-practice-'));
    const policy = { etcd: { seenFor: '0s', operatorGrace: '0s' }, votes: { quorumRestore: 1 } };
    const clusters = [...faults.map(([name]) => name), 'failing'].map((name) => [
      `simulated-${name}`,
      { simulated: `./${name}.db`, approvals: 'open', policy },
    ]);
    const config = join(directory, 'clusters.yaml');
    await writeFile(config, JSON.stringify({ clusters: Object.fromEntries(clusters) as object }));
    env = { TEMPORAL_ADDRESS: temporal.server.address, CPR_CONFIG: config };
    worker = await spawnWorker({ env });
  });
  after(async () => {
    await worker.kill();
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  async function cpr<T>(line: string, expected = 0): Promise<T> {
    const { code, out, err } = await typeCommand(`${line} -o json`, env);
    assert.equal(code, expected, `cpr ${line}: ${out}${err}`);
    return JSON.parse(out) as T;
  }

  async function plan(cluster: string) {
    const { state } = await cpr<{ state: RunState }>(`recover ${cluster}`, 6);
    const handle = temporal.client.workflow.getHandle(state.workflow);
    await cpr(`approve ${cluster} --digest ${state.digest}`);
    return { runbook: state.runbook, handle };
  }

  for (const [fault, { runbook }] of faults.filter(([, each]) => each.runbook))
    it(`${fault} is repaired by ${runbook}`, async () => {
      const cluster = `simulated-${fault}`;
      await cpr(`practice break ${cluster} ${fault} master-2`);
      const run = await plan(cluster);
      assert.equal(run.runbook, runbook);
      const { outcome } = (await run.handle.result()) as RunState;
      assert.equal(outcome?.status, 'healed');
      await cpr(`diagnose ${cluster}`);
    });

  for (const [fault, code] of [
    ['node-off', 'NodeUnreachable'],
    ['cluster-unreachable', 'ClusterUnreachable'],
  ])
    it(`${fault} is diagnosed as ${code}`, async () => {
      await cpr(`practice break simulated-${fault} ${fault}`);
      const { findings } = await cpr<HealthCheckResult>(`diagnose simulated-${fault}`, 3);
      assert.equal(findings[0]?.code, code);
    });

  it('a failing step blocks as often as requested, and a retry then succeeds', async () => {
    const cluster = 'simulated-failing';
    await cpr(`practice break ${cluster} kubelet-hung`);
    await cpr(`practice fail ${cluster} 2 --times 2`);
    const { handle } = await plan(cluster);
    let last: RunState['blocked'];
    for (let failures = 0; failures < 2; failures++) {
      const previous = last;
      await until(async () => {
        last = (await handle.query<RunState>('state')).blocked;
        return last !== undefined && last.since !== previous?.since;
      });
      assert.equal(last?.stepId, 'restart');
      await cpr(`resolve ${cluster} retry --reason rehearsal`);
    }
    assert.equal(((await handle.result()) as RunState).outcome?.status, 'healed');
  });
});
