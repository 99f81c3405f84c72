import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { checkOutRelease, lastRelease, noRelease } from '../support/released.ts';
import { approve } from '../temporal/support/approvals/commands.ts';
import { pause, resume } from '../temporal/support/approvals/pauses.ts';
import { startRecovery, untilFinished, untilState } from '../temporal/support/recoveries.ts';
import { cluster, expectedEffects, openSite, type Site } from './support/site.ts';

describe('A rolling upgrade with an open run', { timeout: 1_200_000 }, () => {
  let site: Site;
  before(async () => {
    site = await openSite();
  });
  after(() => site?.close());

  it('hands the run over from the released worker to the current one, and makes each change once', async (t) => {
    const why = await noRelease(lastRelease);
    if (why) return t.skip(why);
    const release = await checkOutRelease(lastRelease, join(site.temporal.directory, 'release'));
    const old = await site.startWorker(release);
    const recovery = await startRecovery(site.session, { cluster });
    await approve(recovery);
    // Until its first change, a plan needs a new approval when the node scripts differ. A running step may have made none.
    await untilState(recovery, ({ steps }) => steps.some(({ state }) => state === 'done'));
    const pauseHandle = await pause({ temporal: site.session }, cluster);
    await untilState(recovery, ({ paused }) => paused !== undefined);

    const upgraded = await site.startWorker();
    const ready = await upgraded.untilLogged(({ msg }) => msg === 'worker ready');
    assert.deepEqual(ready['queues'], [`cluster/${cluster}`], 'the released worker keeps the runs');
    assert.ok(
      !upgraded.lines.some(({ msg }) => msg?.includes('cannot continue')),
      'the upgraded worker can continue the runs',
    );
    await resume(pauseHandle);
    await untilState(recovery, ({ steps }) =>
      steps.some(({ id, state }) => id === 'restart' && state !== 'pending'),
    );
    await old.stop();

    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(await site.effects(), expectedEffects);
    const last = (await recovery.fetchHistory()).events?.findLast(
      (event) => event.workflowTaskCompletedEventAttributes,
    );
    assert.match(last?.workflowTaskCompletedEventAttributes?.identity ?? '', new RegExp(`/${upgraded.pid}/`));
  });
});
