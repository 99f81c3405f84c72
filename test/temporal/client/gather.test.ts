import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { type HealthCheckResult, runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster, healthyCluster } from '../../activities/simulator/state.ts';
import type { CommandResult } from '../../client/support/console.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { serveClusters } from '../support/served-clusters.ts';

function newFile(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-gather-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'look.tar.gz');
}

describe('cpr gather', { concurrency: 2, timeout: 240_000 }, () => {
  const recoveries = serveClusters(['gathered', 'earlier']);

  function cpr(line: string): Promise<CommandResult> {
    return typeCommand(line, { TEMPORAL_ADDRESS: recoveries.temporal.server.address });
  }

  async function findingsOf(target: string): Promise<HealthCheckResult['findings']> {
    const { out, err } = await cpr(`diagnose ${target} -o json`);
    assert.ok(out !== '', err);
    return (JSON.parse(out) as HealthCheckResult).findings;
  }

  it('writes an archive that yields the same findings as the live cluster', async (t) => {
    recoveries.host(brokenCluster('gathered'));
    const path = newFile(t);
    const written = await cpr(`gather gathered --out ${path}`);
    assert.equal(written.code, 0, written.err);
    assert.ok(written.out.includes(`cpr diagnose ${path}`));
    const [live, gathered] = [await findingsOf('gathered'), await findingsOf(path)];
    assert.deepEqual(
      gathered.map(({ code, node, sentence }) => ({ code, node, sentence })),
      live.map(({ code, node, sentence }) => ({ code, node, sentence })),
    );
    assert.equal(live[0]?.code, 'KubeletClientCredentialLost');
    const again = await cpr(`gather gathered --out ${path}`);
    assert.match(again.err, /already exists and was not overwritten/);
  });

  it('saves the observation of an earlier check, although the cluster is healthy again', async (t) => {
    recoveries.host(brokenCluster('earlier'));
    const { client } = recoveries.temporal;
    const workflowId = `health-check/earlier/${randomUUID()}`;
    const args = [{ cluster: 'earlier', propose: false }];
    await client.workflow.execute('HealthCheck', { workflowId, taskQueue: runbookQueue, args });
    recoveries.host(healthyCluster('earlier'));
    assert.deepEqual(await findingsOf('earlier'), []);

    const path = newFile(t);
    const written = await cpr(`gather earlier --check ${workflowId} --out ${path}`);
    assert.equal(written.code, 0, written.err);
    assert.equal((await findingsOf(path))[0]?.code, 'KubeletClientCredentialLost');
    await client.workflow.execute('HealthCheck', {
      workflowId: `${workflowId}-2`,
      taskQueue: runbookQueue,
      args,
    });
    assert.match(
      (await cpr(`gather earlier --check ${workflowId}-2`)).err,
      /keeps none if the cluster was healthy/,
    );
    const another = await cpr(`gather gathered --check ${workflowId} --out ${newFile(t)}`);
    assert.match(another.err, /has no observation of gathered/);
    assert.match((await cpr('gather gathered --check none')).err, /none has no observation of gathered/);
  });
});
