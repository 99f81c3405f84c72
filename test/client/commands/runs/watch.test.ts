import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../client/failure.ts';
import { cpr } from '../../support/console.ts';
import { runThrough } from '../../support/runs.ts';
import { acting, ended, waiting } from '../../support/states.ts';

describe('cpr watch', () => {
  it('prints every change as one line of JSON', async () => {
    const gateway = runThrough(waiting(), waiting(), waiting(), acting(), ended('healed'));
    const { out } = await cpr('watch lab -o json', gateway);
    const states = out.trim().split('\n');
    const phases = states.map((line) => (JSON.parse(line) as { phase: string }).phase);
    assert.deepEqual(phases, ['waiting-for-approval', 'acting', 'closed']);
  });

  it('stops on Ctrl-C, and reports that the recovery continues', async () => {
    const { code, err } = await cpr('watch lab', runThrough(waiting()), { interruptAfter: 20 });
    assert.equal(code, 2);
    assert.match(err, /The recovery continues/);
  });
});

describe('a followed recovery', () => {
  it('stops immediately on Ctrl-C, even if a query hangs', async () => {
    const unresponsive = { ...runThrough(waiting()), state: () => new Promise<never>(() => {}) };
    const { code } = await cpr('recover lab', unresponsive, { interruptAfter: 20 });
    assert.equal(code, 2);
  });

  const unreachable = failure('TemporalUnreachable', { what: 'Temporal stopped responding.' });
  const noWorker = failure('NoWorker', {
    what: 'No worker responded.',
    next: 'Run `cpr worker` to start one.',
  });
  it('ends with the stored result if the run has finished but no worker answers queries', async () => {
    const gateway = { ...runThrough(ended('healed')), state: () => Promise.reject(noWorker) };
    const { code, out } = await cpr('recover lab --runbook KubeletAuthRecovery --wait', gateway);
    assert.equal(code, 0);
    assert.match(out, /^lab: recovered/m);
  });

  for (const [what, error, newestRun] of [
    ['server', unreachable, () => Promise.reject(unreachable)],
    ['worker', noWorker, runThrough(waiting()).newestRun!],
  ] as const) {
    it(`is still followed after a ${what} outage, which is reported once`, async () => {
      const responses = [() => Promise.reject(error), () => Promise.reject(error), async () => waiting()];
      const state = () => (responses.length > 1 ? responses.shift()! : responses[0]!)();
      const gateway = { ...runThrough(waiting()), state, newestRun };
      const { code, err } = await cpr('recover lab --runbook KubeletAuthRecovery', gateway);
      assert.equal(code, 6);
      assert.equal(err.split(error.text.what).length, 2, err);
    });
  }
});
