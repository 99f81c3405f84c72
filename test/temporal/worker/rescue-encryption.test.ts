import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { Context } from '@temporalio/activity';
import { Client, Connection, type WorkflowHandle } from '@temporalio/client';
import { ApplicationFailure, defaultPayloadConverter, type PayloadCodec } from '@temporalio/common';
import { createApproveActivities } from '../../../activities/engine/approve/index.ts';
import { openEncryption } from '../../../client/rescue/encryption/encryption.ts';
import { databaseOf, receiptDirectoryOf } from '../../../client/rescue/state.ts';
import { connect } from '../../../client/temporal/connection/connect.ts';
import { waitingIn } from '../../../client/temporal/waiting.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { poll } from '../../../lib/wait.ts';
import { withLocalServer } from '../../../worker/local-server/dev.ts';
import { createLogger } from '../../../worker/logger.ts';
import * as workflows from '../../../workflows/index.ts';
import {
  abortUpdate,
  approvalUpdate,
  clusterQueue,
  recoveryWorkflowId,
  resolveStepUpdate,
  runbookQueue,
  supersedeUpdate,
} from '../../../workflows/messages.ts';
import { simulate } from '../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { stateIn } from '../../client/rescue/support/state.ts';
import { approvalsRequired, sendResponse } from '../support/approvals/commands.ts';
import { makeApprovers, signedResponse } from '../support/approvals/signed-approvals.ts';
import {
  refusalOf,
  startRecovery,
  untilApprovalRequest,
  untilFinished,
  untilState,
} from '../support/recoveries.ts';
import { simulated } from '../support/served-clusters.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { testInventory } from '../support/workers.ts';

const cluster = 'prod';
const patience = { everyMs: 100, timeoutMs: 120_000 };

/** Sends plain payloads, and skips those that it receives, so that the text of a refusal can be read. */
const withoutKey: PayloadCodec = {
  encode: async (payloads) => payloads,
  decode: async (payloads) => payloads.map(() => defaultPayloadConverter.toPayload(null)),
};

/** Every string and every byte string in a response. */
function textIn(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  return typeof value === 'object' && value ? Object.values(value).map(textIn).join('\n') : String(value);
}

async function everythingVisibleTo({ workflow, workflowService }: Client): Promise<string> {
  const namespace = 'default';
  const { executions } = await workflowService.listWorkflowExecutions({ namespace });
  const seen: unknown[] = [executions];
  for (const { execution } of executions) {
    seen.push(await workflow.getHandle(execution!.workflowId!, execution!.runId!).fetchHistory());
    seen.push(await workflowService.describeWorkflowExecution({ namespace, execution: execution! }));
  }
  for (const queryType of ['state', '__temporal_workflow_metadata']) {
    const execution = { workflowId: recoveryWorkflowId(cluster) };
    seen.push(await workflowService.queryWorkflow({ namespace, execution, query: { queryType } }));
  }
  return textIn(seen);
}

/** Waits until the workflow has ended, fails its task, or waits on a queue that no worker serves. */
async function untilInert(type: string, run: WorkflowHandle): Promise<void> {
  const isInert = async () => {
    const { status, raw } = await run.describe();
    const queue = raw.pendingActivities?.[0]?.activityOptions?.taskQueue?.name;
    if (status.name !== 'RUNNING' || queue === clusterQueue('undefined')) return true;
    return (await run.fetchHistory()).events!.some((event) => event.workflowTaskFailedEventAttributes);
  };
  assert.ok(await poll(isInert, patience), `${type} is still running`);
  await run.terminate().catch(() => {});
}

async function startEveryWorkflow({ workflow }: Client): Promise<void> {
  const input = { cluster, requester: 'eve', origin: 'cli', propose: true };
  for (const type of Object.keys(workflows))
    for (const args of [[input], []]) {
      const options = { workflowId: recoveryWorkflowId(cluster), taskQueue: runbookQueue, args };
      await untilInert(type, await workflow.start(type, options));
    }
}

describe("a rescue's embedded server", () => {
  const { keys, allowedSigners } = makeApprovers();
  const policy = { approvals: 'signed', votes: approvalsRequired(1) } as const;
  const simulator = simulate(brokenCluster(cluster, policy));
  const inventory = testInventory([cluster], policy);
  Object.assign(inventory.clusters[cluster]!, { approvers: { allowedSigners } });
  const released = Promise.withResolvers<void>();
  const activities = {
    ...simulated(new Map([[cluster, simulator]])),
    ...temporalActivities,
    ...createApproveActivities({ inventory: () => ({ approvers: { allowedSigners } }) }),
    async restartKubelet(input: Parameters<typeof simulator.activities.restartKubelet>[0]) {
      const context = Context.current();
      if (context.info.attempt === 1) throw ApplicationFailure.retryable('confidential error');
      using _ = setInterval(() => context.heartbeat({ waitingFor: ['confidential condition'] }), 100);
      await released.promise;
      return await simulator.activities.restartKubelet(input);
    },
  };

  async function recover(owner: Client, other: Client): Promise<void> {
    await startEveryWorkflow(other);
    assert.deepEqual(simulator.calls, []);

    const recovery = await startRecovery({ client: owner }, { cluster, requester: 'confidential' });
    const state = await untilApprovalRequest(recovery);
    // Even a correctly signed vote needs the key.
    const vote = signedResponse(state, { keys, by: 'anna' });
    const foreign = other.workflow.getHandle(recovery.workflowId);
    const refusals: string[] = [];
    for (const { name } of [approvalUpdate, abortUpdate, resolveStepUpdate, supersedeUpdate])
      refusals.push((await refusalOf(foreign.executeUpdate(name, { args: [vote] }))).message);
    for (const name of [approvalUpdate.name, 'stray']) await foreign.signal(name, 'stray');
    assert.deepEqual((await untilState(recovery, () => true)).gate?.votes, []);

    await sendResponse(recovery, vote);
    const shown = await poll(async () => waitingIn(owner, await recovery.describe()), {
      ...patience,
      until: ({ length }) => length === 2,
    });
    assert.deepEqual(shown, ['confidential condition', 'attempt 2, last error: confidential error']);
    const whileActing = await everythingVisibleTo(other);
    released.resolve();
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');

    const visible = [...refusals, whileActing, await everythingVisibleTo(other)].join('\n');
    assert.match(visible, /restartKubelet/);
    // The ID of a follow-up names its node, and IDs are not payloads. The usage examples are constants.
    const lines = visible.split('\n').filter((line) => !/^follow-up\/|Example input: /.test(line));
    for (const secret of [
      'confidential',
      'master-1',
      state.digest!.slice(0, 12),
      state.gate!.nonce,
      'rescue-encryption',
    ])
      assert.deepEqual(
        lines.filter((line) => line.includes(secret)),
        [],
      );
  }

  it('lets a client without the key neither read, start nor approve anything', async (t) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-encrypted-'));
    const state = stateIn(directory.path);
    const { dataConverter, migrate } = await openEncryption(state);
    const options = {
      inventory,
      activities,
      dataConverter,
      beforeWorker: migrate,
      dbFile: databaseOf(state),
      receiptDirectory: receiptDirectoryOf(state),
      logger: createLogger({ destination: join(directory.path, 'worker.log') }),
      progress: silentProgress(),
      headless: true,
      shutdownGraceMs: 0,
      signal: t.signal,
    };
    await withLocalServer(options, async ({ address }) => {
      const env = { TEMPORAL_CONFIG_FILE: '/nonexistent/temporal.toml' };
      const { client } = await connect({ address, env, dataConverter });
      const connection = await Connection.connect({ address });
      try {
        await recover(client, new Client({ connection, dataConverter: { payloadCodecs: [withoutKey] } }));
      } finally {
        released.resolve();
        await Promise.all([connection.close(), client.connection.close()]);
      }
    });
  });
});
