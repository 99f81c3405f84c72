import assert from 'node:assert/strict';
import { after, afterEach, before } from 'node:test';
import { createScriptedActivities } from '../../../../../activities/scripted/activities.ts';
import { withProposable } from '../../../../../activities/scripted/catalog.ts';
import { createActivities } from '../../../../../worker/activities.ts';
import { workflowBundle } from '../../../../../worker/bundle.ts';
import { parseInventory } from '../../../../../worker/config/inventory.ts';
import { loadRunbooks } from '../../../../../worker/load-runbooks.ts';
import { type RunningWorkers, startWorkers } from '../../../../../worker/run-worker.ts';
import { recoveryWorkflowId } from '../../../../../workflows/messages.ts';
import { typeCommand } from '../../../support/approvals/command-line.ts';
import { type Recovery, untilApprovalRequest, untilState } from '../../../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../../../support/temporal.ts';

export const cluster = 'simulated-test';

type Dependencies = Omit<Parameters<typeof createScriptedActivities>[0], 'catalog'>;

/** A Temporal server and a worker for the enclosing `describe`. The test supplies the cluster and its masters. */
export function serveCustomRunbooks(dependencies: Dependencies, soak = '1s') {
  const catalog = loadRunbooks();
  let temporal: TestTemporal;
  let workers: RunningWorkers;

  before(async () => {
    temporal = await startTestTemporal();
    const entry = { simulated: './unused.db', approvals: 'open', policy: { soak } };
    const file = 'clusters.yaml';
    const inventory = {
      file,
      ...parseInventory(JSON.stringify({ clusters: { [cluster]: entry } }), { file, baseDir: '/nowhere' }),
    };
    workers = await startWorkers({
      inventory,
      activities: {
        ...createActivities(inventory),
        ...createScriptedActivities({ catalog, ...dependencies }),
        observeControlPlane: withProposable(dependencies.observe, catalog),
      },
      bundle: await workflowBundle(),
      connection: temporal.nativeConnection,
      namespace: 'default',
      shutdownGraceMs: 0,
    });
  });
  afterEach(() =>
    recovery()
      .terminate()
      .catch(() => {}),
  );
  after(async () => {
    await workers.stop();
    await temporal.close();
  });

  const recovery = () => temporal.client.workflow.getHandle(recoveryWorkflowId(cluster)) as Recovery;
  async function cpr(command: string, flags = '', expected = 0) {
    const { code, out, err } = await typeCommand(`${command} ${cluster} ${flags}`, {
      TEMPORAL_ADDRESS: temporal.server.address,
    });
    assert.equal(code, expected, out + err);
    return (out + err).replaceAll(/\s+/g, ' ');
  }
  return {
    client: () => temporal.client,
    /** Like a restart of the worker with these modules. */
    load: (...files: string[]) => void Object.assign(catalog, loadRunbooks(files)),
    recovery,
    cpr,
    approve: async () => cpr('approve', `--digest ${(await untilApprovalRequest(recovery())).digest}`),
    blockedWith: async (error: RegExp) =>
      (await untilState(recovery(), ({ blocked }) => error.test(blocked?.error ?? ''))).blocked!,
    resolve: (action: string) => cpr('resolve', `${action} --reason test`),
    status: async () => (await recovery().result()).outcome.status,
  };
}
