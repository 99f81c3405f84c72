import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createNotifyActivities } from '../../../activities/engine/notify/notify.ts';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { faultFound } from '../../../domain/notifications/faults.ts';
import { runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { until } from '../support/processes.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('A failed delivery', { timeout: 180_000 }, () => {
  const recoveries = serveClusters(['backlog'], {
    ...createNotifyActivities({ notifiers: {}, webUi: () => undefined }),
  });

  it('is shown behind a backlog of open notifications', async () => {
    recoveries.host(brokenCluster('backlog'));
    const { client, server } = recoveries.temporal;
    const gateway = gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
    const start = (node: string, taskQueue: string) => {
      const notice = faultFound('backlog', { code: 'NodeUnreachable', node, headline: node, since: '' }, '');
      const args = [{ notice, names: ['removed'] }];
      return client.workflow.start('Notification', { workflowId: notice.id, taskQueue, args });
    };
    await assert.rejects((await start('first', runbookQueue)).result());
    const open = await Promise.all(Array.from({ length: 30 }, (_, index) => start(`n${index}`, 'unserved')));
    const count = async (status: string) =>
      (
        await client.workflow.count(
          `WorkflowId STARTS_WITH 'notification/backlog/' AND ExecutionStatus = '${status}'`,
        )
      ).count;
    await until(async () => (await count('Running')) === 30 && (await count('Failed')) === 1);
    const shown = await gateway.undelivered('backlog');
    await Promise.all(open.map((handle) => handle.terminate()));
    assert.deepEqual(
      shown.map(({ target }) => target),
      ['removed'],
    );
  });
});
