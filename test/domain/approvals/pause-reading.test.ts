import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findPause, type PauseSource } from '../../../domain/approvals/pause-reading.ts';
import type { PauseDescription } from '../../../domain/approvals/pause.ts';

const pause = { by: 'olga', reason: 'the switch', since: '2026-11-22T03:01:00.000Z' };

/** Runs of the pause workflow, oldest first. `unverified`: never accepted. `foreign`: another workflow type. */
function temporal(statuses: readonly string[], listed = statuses.length): PauseSource {
  const runs = statuses.map((name, index): PauseDescription => {
    const [status = '', flaw] = name.split(' ');
    const type = flaw === 'foreign' ? 'HealthCheck' : 'Brake';
    const run = { runId: `run-${index}`, type, status: { name: status }, startTime: new Date(index * 1000) };
    return status === 'FAILED' || flaw === 'unverified' ? run : { ...run, memo: { brake: pause } };
  });
  return {
    getHandle: (_workflowId, runId) => ({
      describe: async () => {
        const found = runId === undefined ? runs.at(-1) : runs.find((run) => run.runId === runId);
        if (!found) throw Object.assign(new Error('none'), { name: 'WorkflowNotFoundError' });
        return found;
      },
    }),
    list: async function* () {
      yield* runs.slice(0, listed);
    },
  };
}

const stateOf = async (...given: Parameters<typeof temporal>) =>
  (await findPause(temporal(...given), 'brake/lab')).state;

describe('the pause state read from Temporal', () => {
  it('is that of the newest run', async () => {
    assert.equal(await stateOf([]), 'off');
    assert.equal(await stateOf(['COMPLETED', 'RUNNING']), 'on');
    assert.equal(await stateOf(['RUNNING', 'COMPLETED']), 'off');
    assert.equal(await stateOf(['TERMINATED']), 'on');
  });

  it('ignores failed runs, so a rejected pause does not resume recoveries', async () => {
    assert.equal(await stateOf(['FAILED']), 'off');
    assert.equal(await stateOf(['TERMINATED', 'FAILED', 'FAILED']), 'on');
    assert.equal(await stateOf(['TERMINATED', 'COMPLETED', 'FAILED']), 'off');
  });

  it('ignores runs that were never verified or have another workflow type', async () => {
    assert.equal(await stateOf(['TERMINATED unverified']), 'off');
    assert.equal(await stateOf(['TERMINATED', 'TERMINATED unverified']), 'on');
    assert.equal(await stateOf(['TERMINATED', 'COMPLETED foreign']), 'on');
    assert.equal(await stateOf(['TERMINATED', 'COMPLETED', 'TIMED_OUT unverified']), 'off');
  });

  it('is unknown while the run list is stale or too long', async () => {
    assert.equal(await stateOf(['TERMINATED', 'FAILED'], 0), 'unknown');
    assert.equal(await stateOf(Array.from({ length: 100 }, () => 'FAILED')), 'unknown');
  });

  it('propagates errors from Temporal', async () => {
    const rejecting: PauseSource = {
      ...temporal([]),
      getHandle: () => ({ describe: () => Promise.reject(new Error('permission denied')) }),
    };
    await assert.rejects(findPause(rejecting, 'brake/lab'), /permission denied/);
  });
});
