import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { Worker } from '@temporalio/worker';
import type { Statement } from '../../../../domain/approvals/signed-fields.ts';
import { sentStatement } from '../../../../domain/approvals/statement-checks.ts';
import type { Plan } from '../../../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../../../domain/run/run.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { clusterQueue } from '../../../../workflows/messages.ts';
import { type RestartableSite, serveRestartable } from '../../support/restartable-site.ts';
import type { TestTemporal } from '../../support/temporal.ts';
import type { Call } from './rogue-workflows.ts';

/** Someone who can write to Temporal: a worker with workflows of its own, and activities that confirm any claim. */
async function startRogueWorker({ nativeConnection }: TestTemporal) {
  const worker = await Worker.create({
    connection: nativeConnection,
    taskQueue: 'rogue',
    workflowsPath: join(import.meta.dirname, 'rogue-workflows.ts'),
    activities: {
      decideAnything: async (plan: Plan) => ({ kind: 'proceed', plan, digest: digestOf(plan) }),
      verifyStatement: async () => ({ valid: true }),
    },
  });
  const running = worker.run();
  return {
    async stop() {
      worker.shutdown();
      await running;
    },
  };
}

export function serveWithRogue(): RestartableSite {
  let rogueWorker: { stop(): Promise<void> } | undefined;
  // Registered first, so that this worker stops before the connection is closed.
  after(() => rogueWorker?.stop());
  const site = serveRestartable();
  before(async () => (rogueWorker = await startRogueWorker(site.temporal)));
  return site;
}

export interface Change {
  activity: string;
  input: Record<string, unknown>;
}

/** Starts a workflow of the rogue's own, by default under the ID of the cluster's recovery. */
export async function startRogue(
  site: RestartableSite,
  cluster: string,
  workflowId = recoveryWorkflowId(cluster),
) {
  const handle = await site.temporal.client.workflow.start('Rogue', { workflowId, taskQueue: 'rogue' });
  const call = (calls: Call[]) => handle.executeUpdate<string[], [Call[]]>('call', { args: [calls] });
  const nonce = randomUUID();
  return {
    handle,
    /** A response that an approver has really signed for this workflow. */
    sign(plan: Plan, by: string, fields: Statement = {}, key = by): Statement {
      const statement = {
        kind: 'vote',
        gate: 'plan-1',
        decision: 'approve',
        cluster,
        workflow: workflowId,
        firstRun: handle.firstExecutionRunId,
        plan: digestOf(plan),
        nonce,
        by,
        reason: 'read the plan',
        issued: new Date().toISOString(),
        expires: new Date(Date.now() + 600_000).toISOString(),
        ...fields,
      };
      return { ...statement, signature: site.keys.sign(key, statement) };
    },
    /** Writes a plan and responses into the history, as a real run does. */
    claim: (plan: Plan, responses: readonly object[]) =>
      call([
        { queue: 'rogue', activity: 'decideAnything', input: plan },
        ...responses.map((response) => ({
          queue: 'rogue',
          activity: 'verifyStatement',
          input: { cluster, ...sentStatement(response) },
        })),
      ]),
    attempt: (changes: readonly Change[]) =>
      call(
        changes.map(({ activity, input }) => ({
          queue: clusterQueue(cluster),
          activity,
          input: { ...input, cluster },
        })),
      ),
  };
}
