import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defaultPayloadConverter } from '@temporalio/common';
import { latestCheckResult } from '../../../client/temporal/latest-checks.ts';
import { healthCheck, incident } from '../support/states.ts';
import { sessionWith } from '../support/temporal.ts';

/** A Temporal with these results by run id; any other check still runs. */
function temporalWith(results: Record<string, unknown>) {
  const asked: string[] = [];
  const session = sessionWith({
    workflowService: {
      getWorkflowExecutionHistory: async ({ execution }: { execution: { runId: string } }) => {
        const { runId } = execution;
        asked.push(runId);
        if (runId === 'deleted') throw Object.assign(new Error('not found'), { code: 5 });
        if (!(runId in results)) return { history: { events: [] } };
        const payloads = [defaultPayloadConverter.toPayload(results[runId])];
        return {
          history: { events: [{ workflowExecutionCompletedEventAttributes: { result: { payloads } } }] },
        };
      },
    },
  });
  return { session, asked };
}

const checks = (...runIds: string[]) => runIds.map((runId) => ({ workflowId: 'health-check/lab', runId }));
const found = (at: string) => ({ ...healthCheck([incident()]), at });

describe('the newest look at a cluster', () => {
  it('is that of the newest check that has ended, and no older one is read', async () => {
    const { session, asked } = temporalWith({ second: found('2026-11-22T03:00:00Z'), third: healthCheck() });
    const look = await latestCheckResult(session, { scheduled: checks('running', 'second', 'third') });
    assert.equal(look?.at, '2026-11-22T03:00:00Z');
    assert.deepEqual(asked, ['running', 'second']);
  });

  it('of a person counts as bad since the scheduled one before it', async () => {
    const { session } = temporalWith({
      scheduled: { ...found('2026-11-22T03:00:00Z'), since: '2026-11-22T01:00:00Z' },
      diagnosed: found('2026-11-22T03:02:00Z'),
    });
    const [diagnosed] = checks('diagnosed');
    const look = await latestCheckResult(session, { scheduled: checks('scheduled'), diagnosed: diagnosed! });
    assert.deepEqual([look?.at, look?.since], ['2026-11-22T03:02:00Z', '2026-11-22T01:00:00Z']);
  });

  it('is missing if Temporal no longer keeps it, or if it is no result of a health check', async () => {
    const { session } = temporalWith({ nothing: null, text: 'fine', odd: { at: 'now', findings: [7] } });
    const look = await latestCheckResult(session, { scheduled: checks('deleted', 'nothing', 'text', 'odd') });
    assert.equal(look, undefined);
  });
});
