import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { checkNamespace } from '../../../worker/temporal/check-namespace.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { testInventory } from '../support/workers.ts';

const day = 24 * 3_600_000;

describe('at startup, a worker warns about the Temporal namespace:', { timeout: 120_000 }, () => {
  let temporal: TestTemporal;
  before(async () => {
    temporal = await startTestTemporal(['frontend.enableUpdateWorkflowExecution=false']);
    const { workflowService } = temporal.client;
    await workflowService.registerNamespace({
      namespace: 'bare',
      workflowExecutionRetentionPeriod: { seconds: (3 * 86_400) as never },
    });
    // A new namespace takes a moment to propagate within the server.
    for (let tries = 0; tries < 100; tries++) {
      const known = workflowService.countWorkflowExecutions({ namespace: 'bare', query: '' });
      if (
        await known.then(
          () => true,
          () => false,
        )
      )
        return;
      await sleep(100);
    }
  });
  after(() => temporal.close());

  /** Like Temporal Cloud, which has no operator service. */
  const operatorService = {
    listSearchAttributes: () => Promise.reject(new Error('not offered here')),
    addSearchAttributes: () => Promise.reject(new Error('not offered here')),
  };

  function check(namespace: string, { dampingMs = 4 * 3_600_000, isCloud = false } = {}) {
    const { workflowService, operatorService: own } = temporal.nativeConnection;
    const connection = { workflowService, operatorService: isCloud ? operatorService : own };
    const inventory = testInventory(['lab']);
    Object.assign(inventory.clusters['lab']!, { policy: { ...defaultPolicy, dampingMs } });
    return checkNamespace({ connection, namespace, retentionMs: 3 * day } as never, inventory);
  }

  it('disabled updates, the default before server 1.25', async () => {
    assert.match((await check('default')).join('\n'), /^Updates are disabled in default\. /);
  });

  it('search attributes that it is not permitted to register, but only if they are missing', async () => {
    assert.match(
      (await check('bare', { isCloud: true }))[0] ?? '',
      /of bare are missing.*is not permitted to register/,
    );
    assert.equal((await check('default', { isCloud: true })).length, 1);
  });

  it('a retention that is shorter than the damping of a cluster', async () => {
    const warning = (await check('default', { dampingMs: 30 * day })).at(-1);
    assert.match(
      warning ?? '',
      /deletes closed runs.* after 72 hours.*for lab needs 720 hours.*--retention 720h/,
    );
  });
});
