import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { grpcCodes } from '../../../client/temporal/errors.ts';
import { sendQuery } from '../../../client/temporal/messaging.ts';
import { sessionWith } from '../support/temporal.ts';

describe('a query to a run', () => {
  it('is sent again while others query the same run', async () => {
    const busy = turnedAway(grpcCodes.resourceExhausted, 2);
    assert.equal(await sendQuery(session, busy.query), 'the state');
    assert.equal(busy.asked(), 3);
  });

  it('is sent only once if it fails for another reason', async () => {
    const away = turnedAway(grpcCodes.unavailable, 2);
    await assert.rejects(sendQuery(session, away.query), /Failed to query/);
    assert.equal(away.asked(), 1);
  });
});

const session = sessionWith();

function turnedAway(code: number, times: number) {
  let count = 0;
  const query = async () => {
    count++;
    if (count > times) return 'the state';
    throw new Error('Failed to query Workflow', { cause: Object.assign(new Error('turned away'), { code }) });
  };
  return { query, asked: () => count };
}
