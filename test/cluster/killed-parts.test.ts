import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { approve } from '../temporal/support/approvals/commands.ts';
import {
  startRecovery,
  untilApprovalRequest,
  untilFinished,
  untilState,
} from '../temporal/support/recoveries.ts';
import { cluster, expectedEffects, openSite, type Site } from './support/site.ts';

describe('A recovery through a production Temporal', { timeout: 1_200_000 }, () => {
  let site: Site;
  before(async () => {
    site = await openSite();
  });
  after(() => site?.close());

  it('recovers while a worker, Temporal and its database are killed in turn, and makes each change once', async () => {
    const { temporal, session } = site;
    const workers = [await site.startWorker(), await site.startWorker()];
    const recovery = await startRecovery(session, { cluster });
    await untilApprovalRequest(recovery);
    await temporal.kill();
    await temporal.start();
    await approve(recovery);

    const untilStarted = (step: string) =>
      untilState(recovery, ({ steps }) => steps.some(({ id, state }) => id === step && state !== 'pending'));
    await untilStarted('backup');
    await workers[0]?.kill();
    await untilStarted('bootstrap');
    await temporal.kill();
    await temporal.start();
    await untilStarted('restart');
    await temporal.database.kill();
    await temporal.database.start();
    await site.startWorker();
    await workers[1]?.kill();
    await untilStarted('graduate');
    await temporal.kill();
    await temporal.database.kill();
    await temporal.database.start();
    await temporal.start();

    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(await site.effects(), expectedEffects);
  });
});
