import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandFailure, failure } from '../../../../client/failure.ts';
import type { Gateway, RunSummary } from '../../../../client/gateway.ts';
import { acting, activePause, blocked, ended, observing, waiting } from '../../support/states.ts';
import { callApi, closed, operation, resourceId, run, runId, subscription } from './call-api.ts';

const statusByOutcome = {
  healed: 'Succeeded',
  resolved: 'Succeeded',
  owed: 'Failed',
  refused: 'Failed',
  rejected: 'Failed',
  expired: 'Failed',
  aborted: 'Failed',
  superseded: 'Failed',
  'dry-run': 'Failed',
} as const;

function finishedRun(state: ReturnType<typeof ended>): Partial<Gateway> {
  return {
    runWithId: async (cluster, id) => (cluster === 'lab' && id === runId ? closed : undefined),
    newestRun: async () => closed,
    result: async () => ({ outcome: state.outcome!, state, report: '' }),
  };
}

test('an operation succeeds only if the fault is fixed, and otherwise reports why and what to do, without querying a worker', async () => {
  for (const [how, expected] of Object.entries(statusByOutcome)) {
    const state = ended(how as keyof typeof statusByOutcome, {
      reason: 'QuorumLost',
      sentence: 'Two members are down.',
      handOver: 'Bring one of them back.',
    });
    const { status, body } = await callApi({ path: operation }, finishedRun(state));
    assert.equal(status, 200);
    const message = 'Two members are down. Bring one of them back.';
    const error = { code: 'QuorumLost', message, target: resourceId };
    assert.deepEqual(
      body,
      {
        id: operation,
        name: runId,
        status: expected,
        startTime: '2026-11-22T03:00:00.000Z',
        endTime: '2026-11-22T03:05:00.000Z',
        ...(expected === 'Failed' && { error }),
        properties: { cluster: 'lab', run: 'recovery/lab' },
      },
      how,
    );
    const resource = await callApi({}, finishedRun(state));
    assert.equal(resource.body.properties['provisioningState'], expected);
    assert.equal('lastAdminUpdateError' in resource.body.properties, expected === 'Failed');
  }
});

test('while the run is open, the operation reports what it is waiting for, even without a worker', async () => {
  const paused = { ...acting(), paused: activePause };
  const cases = [
    [observing(), /^the plan, then its approval$/, 'cpr approve lab'],
    [waiting(), /^1 approval until /, 'cpr approve lab'],
    [acting(), /^nothing \(the recovery is applying changes\)$/, 'cpr watch lab'],
    [blocked(), /^a decision about step restart, which failed: ssh: connect/, 'cpr status lab'],
    [paused, /^recoveries to be resumed \(paused by olga: the switch/, 'cpr status lab'],
    // Until the run is closed, another request would join it.
    [
      { ...ended('healed'), phase: 'closed' },
      /^nothing \(the recovery is finishing; the next command shows its outcome\)$/,
      'cpr watch lab',
    ],
    [undefined, /^unknown \(no worker is responding\)$/, 'cpr status lab'],
  ] as const;
  for (const [state, waitsFor, next] of cases) {
    const { body } = await callApi(
      { path: operation },
      { runWithId: async () => run, state: async () => state ?? Promise.reject(new Error('no worker')) },
    );
    assert.equal(body['status'], 'InProgress');
    assert.deepEqual(Object.keys(body), ['id', 'name', 'startTime', 'status', 'properties']);
    assert.match(body.properties['waitsFor'] as string, waitsFor);
    assert.equal(body.properties['next'], next);
  }
});

test('an operation ID is found only in its own subscription and location, and only if it is an EtcdRecovery', async () => {
  const gateway: Partial<Gateway> = { ...finishedRun(ended('healed')) };
  assert.equal((await callApi({ path: operation.toUpperCase() }, gateway)).status, 200);
  const paths = [
    operation.replace('westeurope', 'northeurope'),
    operation.replace(subscription, subscription.replace('0b', '0c')),
    operation.replace('a1b2', 'a1b3'),
    operation.replace(runId, 'recovery'),
  ];
  for (const path of paths) {
    const { status, body } = await callApi({ path }, gateway);
    assert.deepEqual([status, body.error.code], [404, 'ResourceNotFound'], path);
  }
  const other = { runWithId: async () => ({ ...closed, runbook: 'KubeletAuthRecovery' }) };
  assert.equal((await callApi({ path: operation }, other)).status, 404);
});

async function fails(): Promise<never> {
  throw failure('RunFailed', { what: 'The workflow was terminated externally.' });
}

test('a terminated run is reported as failed, but an error reading a completed run is not', async () => {
  const terminated = { ...closed, status: 'TERMINATED' };
  const gateway = { runWithId: async () => terminated, newestRun: async () => terminated, result: fails };
  const { body } = await callApi({ path: operation }, gateway);
  assert.equal(body['status'], 'Failed');
  assert.match(body.error.message, /terminated externally\. .*`cpr diagnose lab`/);
  await assert.rejects(
    callApi({ path: operation }, { runWithId: async () => closed, result: fails }),
    CommandFailure,
  );
});

test('a run that was reset is followed under its original ID, but a later recovery is not', async () => {
  const terminated = { ...closed, status: 'TERMINATED' };
  const newest = { ...run, runId: 'b2b2c3d4-0000-4000-8000-000000000000' };
  const after = (firstRun: string) => ({
    runWithId: async () => terminated,
    newestRun: async () => newest,
    state: async () => ({ ...waiting(), firstRun }),
    result: fails,
  });
  const reset = await callApi({ path: operation }, after(runId));
  assert.deepEqual([reset.body['status'], reset.body['name']], ['InProgress', runId]);
  const later = await callApi({ path: operation }, after(newest.runId));
  assert.equal(later.body['status'], 'Failed');
});

test('a caller that joined a dry run is asked to resend the request', async () => {
  const { body } = await callApi({ path: operation }, finishedRun(ended('dry-run')));
  assert.match(body.error.message, /Send the request again\.$/);
});

async function propertiesAfter(newest: RunSummary | undefined) {
  const gateway = { newestRun: async () => newest, state: async () => waiting() };
  return (await callApi({}, gateway)).body.properties;
}

test('the resource shows whether a recovery is in progress, for any runbook', async () => {
  assert.deepEqual(await propertiesAfter(undefined), { provisioningState: 'Succeeded' });
  const runbook = 'KubeletAuthRecovery';
  assert.deepEqual(await propertiesAfter({ ...closed, runbook }), { provisioningState: 'Succeeded' });
  const open = await propertiesAfter({ ...run, runbook });
  assert.equal(open['provisioningState'], 'AdminUpdating');
  assert.equal(open['maintenanceTask'], undefined);
  assert.equal((await propertiesAfter(run))['maintenanceTask'], 'EtcdRecovery');
});
