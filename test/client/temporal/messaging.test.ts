import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { grpcCodes } from '../../../client/temporal/connection/errors.ts';
import { sendQuery } from '../../../client/temporal/runs/messaging.ts';
import { sessionWith } from '../support/temporal.ts';

describe('a query to a run', () => {
  it('is retried while the run is busy with other queries', async () => {
    const busy = failingQuery(grpcCodes.resourceExhausted, 2);
    assert.equal(await sendQuery(session, busy.query), 'the state');
    assert.equal(busy.attempts(), 3);
  });

  it('is not retried after any other error', async () => {
    const unavailable = failingQuery(grpcCodes.unavailable, 2);
    await assert.rejects(sendQuery(session, unavailable.query), /Failed to query/);
    assert.equal(unavailable.attempts(), 1);
  });
});

const session = sessionWith();

function failingQuery(code: number, times: number) {
  let count = 0;
  const query = async () => {
    count++;
    if (count > times) return 'the state';
    throw new Error('Failed to query Workflow', { cause: Object.assign(new Error('rejected'), { code }) });
  };
  return { query, attempts: () => count };
}
