import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defaultPayloadConverter } from '@temporalio/common';
import { latestCheckResult } from '../../../client/temporal/checks/latest-checks.ts';
import { healthCheck, incident } from '../support/states.ts';
import { sessionWith } from '../support/temporal.ts';

/** A fake Temporal with these results by run ID. Any other check is still running. */
function temporalWith(results: Record<string, unknown>) {
  const requested: string[] = [];
  const session = sessionWith({
    workflowService: {
      getWorkflowExecutionHistoryReverse: async ({ execution }: { execution: { runId: string } }) => {
        const { runId } = execution;
        requested.push(runId);
        if (runId === 'deleted') throw Object.assign(new Error('not found'), { code: 5 });
        if (!(runId in results)) return { history: { events: [] } };
        const payloads = [defaultPayloadConverter.toPayload(results[runId])];
        return {
          history: { events: [{ workflowExecutionCompletedEventAttributes: { result: { payloads } } }] },
        };
      },
    },
  });
  return { session, requested };
}

const checks = (...runIds: string[]) => runIds.map((runId) => ({ workflowId: 'health-check/lab', runId }));
const found = (at: string) => ({ ...healthCheck([incident()]), at });

describe('the latest check result of a cluster', () => {
  it('comes from the latest completed check, without reading older ones', async () => {
    const { session, requested } = temporalWith({
      second: found('2026-11-22T03:00:00Z'),
      third: healthCheck(),
    });
    const result = await latestCheckResult(session, { scheduled: checks('running', 'second', 'third') });
    assert.equal(result?.at, '2026-11-22T03:00:00Z');
    assert.deepEqual(requested, ['running', 'second']);
  });

  it('from cpr diagnose keeps the fault start time of the preceding scheduled check', async () => {
    const { session } = temporalWith({
      scheduled: { ...found('2026-11-22T03:00:00Z'), since: '2026-11-22T01:00:00Z' },
      diagnosed: found('2026-11-22T03:02:00Z'),
    });
    const [diagnosed] = checks('diagnosed');
    const result = await latestCheckResult(session, {
      scheduled: checks('scheduled'),
      diagnosed: diagnosed!,
    });
    assert.deepEqual([result?.at, result?.since], ['2026-11-22T03:02:00Z', '2026-11-22T01:00:00Z']);
  });

  it('is missing if Temporal no longer retains it, or if it is not a health check result', async () => {
    const { session } = temporalWith({ nothing: null, text: 'fine', odd: { at: 'now', findings: [7] } });
    const result = await latestCheckResult(session, {
      scheduled: checks('deleted', 'nothing', 'text', 'odd'),
    });
    assert.equal(result, undefined);
  });
});
