import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runWithId } from '../../../client/temporal/runs/recoveries.ts';
import { startRecovery } from '../../../client/temporal/runs/start-recovery.ts';
import { run } from '../support/runs.ts';
import { named, sessionWith } from '../support/temporal.ts';

const described = {
  type: run.runbook,
  workflowId: run.workflowId,
  runId: run.runId,
  status: { name: 'COMPLETED' },
  startTime: run.startedAt,
  closeTime: run.startedAt,
};

describe('recoveries in Temporal', () => {
  it('are found by run ID, and invalid IDs are not looked up', async () => {
    const lookups: unknown[] = [];
    const session = sessionWith({
      workflow: {
        getHandle: (...names: unknown[]) => {
          lookups.push(names);
          return { describe: async () => described };
        },
      },
    });
    assert.equal((await runWithId(session, 'lab', run.runId))?.runId, run.runId);
    for (const invalid of ['', 'unknown', `${run.runId}0`])
      assert.equal(await runWithId(session, 'lab', invalid), undefined);
    assert.deepEqual(lookups, [['recovery/lab', run.runId]]);
  });

  it('are not joined if they have just finished: a new one starts', async () => {
    let starts = 0;
    const session = sessionWith({
      workflow: {
        start: async () => {
          starts += 1;
          if (starts === 1) throw named('WorkflowExecutionAlreadyStartedError');
          return { firstExecutionRunId: 'new-run' };
        },
        getHandle: () => ({ describe: async () => described }),
      },
    });
    const request = { cluster: 'lab', requester: 'anna', origin: 'cli' } as const;
    const { runId, started } = await startRecovery(session, request, run.runbook);
    assert.deepEqual([runId, started], ['new-run', true]);
  });
});
