import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { ArchivedReport } from '../../../domain/run/outcome/archived-report.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { until } from '../support/processes.ts';
import { recordLast } from '../support/record-history.ts';
import { startRecovery, untilFinished } from '../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

const clusters = ['simulated-a', 'simulated-b'];

function git(...args: string[]): string {
  return execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' });
}

/** The last failure of each pending report copy. */
async function failuresOf({ client: { workflow } }: TestTemporal): Promise<string[]> {
  const failures = [];
  for await (const { workflowId } of workflow.list({ query: "WorkflowType = 'ReportCopy'" })) {
    const { raw } = await workflow.getHandle(workflowId).describe();
    failures.push(raw.pendingActivities?.[0]?.lastFailure?.message ?? '');
  }
  return failures;
}

describe('The report of a recovery', { timeout: 300_000 }, () => {
  let temporal: TestTemporal;
  const directory = mkdtempSync(join(tmpdir(), 'cpr-report-copy-'));
  const reports = join(directory, 'reports');
  const bare = join(directory, 'remote.git');
  const config = join(directory, 'clusters.yaml');
  const workers: WorkerProcess[] = [];
  const startWorker = async () => {
    const env = { TEMPORAL_ADDRESS: temporal.server.address };
    const worker = await spawnWorker({ args: ['--config', config], env });
    workers.push(worker);
    return worker;
  };

  before(async () => {
    temporal = await startTestTemporal();
    const simulated = clusters.map((name) => [name, { simulated: `./${name}.db` }]);
    const inventory = {
      reports: { directory: './reports', git: true },
      clusters: Object.fromEntries(simulated),
    };
    writeFileSync(config, JSON.stringify(inventory));
    git('init', '--quiet', '--initial-branch=main', reports);
    git('-C', reports, 'remote', 'add', 'origin', bare);
  });
  after(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    await temporal.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it('does not keep the run open, and reaches the remote after a remote outage and a killed worker', async () => {
    const first = await startWorker();
    const runs = await Promise.all(
      clusters.map((cluster) => startRecovery(temporal, { cluster, dryRun: true })),
    );
    for (const run of runs) assert.equal((await untilFinished(run)).outcome.status, 'dry-run');
    await until(async () => {
      const messages = await failuresOf(temporal);
      return messages.length === 2 && messages.every((message) => /git push in .*remote\.git/.test(message));
    });
    await first.kill();
    git('init', '--quiet', '--bare', '--initial-branch=main', bare);
    await startWorker();
    const there = () => git('-C', bare, 'ls-tree', '-r', '--name-only', 'main').trim().split('\n');
    await until(() => {
      try {
        return there().length === 4;
      } catch {
        return false;
      }
    }, 120);
    for (const [index, run] of runs.entries()) {
      const file = there().find((name) => name.startsWith(`${clusters[index]}/`) && name.endsWith('.json'));
      const kept = JSON.parse(readFileSync(join(reports, file ?? ''), 'utf8')) as ArchivedReport;
      const { outcome, state, report } = await run.result();
      assert.deepEqual(kept, {
        cluster: clusters[index],
        runId: run.firstExecutionRunId,
        outcome,
        state,
        report,
      });
    }
    await recordLast(temporal.client, 'ReportCopy', 'report-copy');
  });

  it('is printed from its file when Temporal has deleted the run', async () => {
    const { workflowService } = temporal.client;
    const workflowId = `recovery/${clusters[0]}`;
    const handle = temporal.client.workflow.getHandle(workflowId);
    const { runId } = await handle.describe();
    const { report } = (await handle.result()) as { report: string };
    const cpr = (line: string) =>
      typeCommand(line, { TEMPORAL_ADDRESS: temporal.server.address, CPR_CONFIG: config });
    const still = await cpr(`report ${clusters[0]} --run ${runId}`);
    assert.deepEqual([still.code, still.out, still.err], [0, report, '']);
    await workflowService.deleteWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId, runId },
    });
    await until(async () => !(await handle.describe().then(Boolean, () => false)));
    for (const line of [`report ${clusters[0]}`, `report ${clusters[0]} --run ${runId.slice(0, 13)}`]) {
      await until(async () => (await cpr(line)).err.includes('report saved in'));
      const { code, out, err } = await cpr(line);
      assert.deepEqual([code, out], [0, report]);
      assert.match(
        err,
        /^Temporal no longer retains this recovery\. Showing the report saved in .*reports\/simulated-a\/.*\.json\.$/m,
      );
    }
    assert.equal((await cpr(`report ${clusters[0]} --run ffff`)).code, 1);
  });
});
