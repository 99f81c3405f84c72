import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { failure, type FailureCode } from '../../../client/failure.ts';
import type { Gateway } from '../../../client/gateway.ts';
import {
  errorResponseSchema,
  recoveryListSchema,
  recoveryResponseSchema,
} from '../../../client/triggers/recoveries/openapi.ts';
import { recoveriesApi } from '../../../client/triggers/recoveries/recoveries-api.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { unusedGateway } from '../support/console.ts';
import { run, runThrough } from '../support/runs.ts';
import { ended, waiting } from '../support/states.ts';
import { serve } from './support/serve.ts';

const clusters = { lab: { masters: { 'master-0': {}, 'master-1': {}, 'master-2': {} } } } as never;
const path = '/v1/clusters/lab/recoveries';

const failing = (code: FailureCode) => () => Promise.reject(failure(code, { what: 'It failed.' }));

/** An API for `lab`, with no open recovery unless `more` provides one. */
async function open(t: TestContext, more: Partial<Gateway> = {}, site = { hasCustomRunbooks: false }) {
  const requests: [RecoveryRequest, runbook: string][] = [];
  const gateway: Gateway = {
    ...unusedGateway(),
    ...runThrough(waiting()),
    newestRun: async () => undefined,
    startRecovery: async (...request) => {
      requests.push(request);
      return { ...run, started: true };
    },
    ...more,
  };
  const served = await serve(t, { apis: [recoveriesApi], gateway, clusters, ...site });
  return { ...served, requests };
}

describe('the recoveries API', () => {
  it('starts the diagnosed runbook on behalf of the caller, and returns the URL to poll', async (t) => {
    const { ask, requests, port } = await open(t);
    const { status, headers, body } = await ask('POST', path, { body: { reason: 'ticket 4711' } });
    assert.equal(status, 202);
    const request = {
      cluster: 'lab',
      requester: 'portal (127.0.0.1)',
      origin: 'trigger',
      reason: 'ticket 4711',
    };
    assert.deepEqual(requests, [[request, 'KubeletAuthRecovery']]);
    const recovery = recoveryResponseSchema.parse(body);
    assert.equal(recovery.address, `https://127.0.0.1:${port}${path}/${run.runId}`);
    assert.equal(headers.location, recovery.address);
    assert.match(recovery.sentence, /^Started KubeletAuthRecovery on lab\./);
  });

  it('starts the specified runbook on the specified node', async (t) => {
    const { ask, requests } = await open(t);
    await ask('POST', path, { body: { runbook: 'EtcdRecovery', node: 'master-2' } });
    const [[request, runbook] = []] = requests;
    assert.deepEqual([request?.node, runbook], ['master-2', 'EtcdRecovery']);
  });

  it('joins the open run on a repeated request, and reports what it is waiting for', async (t) => {
    const { ask } = await open(t, {
      newestRun: async () => run,
      startRecovery: async () => ({ ...run, started: false }),
    });
    const { status, body } = await ask('POST', path);
    assert.equal(status, 200);
    const recovery = recoveryResponseSchema.parse(body);
    assert.match(recovery.sentence, /^Joined .*KubeletAuthRecovery for master-1 .*approval/);
    assert.match(recovery.waitsFor ?? '', /^1 approval until /);
  });

  it('reports a conflict if a different recovery is open', async (t) => {
    const other = failure('AnotherRecoveryOpen', { what: 'EtcdRecovery is open on lab.' });
    const { ask } = await open(t, { startRecovery: () => Promise.reject(other) });
    const { status, body } = await ask('POST', path, { body: { runbook: 'KubeletAuthRecovery' } });
    assert.equal(status, 409);
    assert.deepEqual(errorResponseSchema.parse(body).error, {
      code: 'Conflict',
      message: 'EtcdRecovery is open on lab.',
    });
  });

  it('returns the status and outcome of a recovery, and lists recoveries', async (t) => {
    const waits = await open(t, { runWithId: async () => run, recentRuns: async () => [run] });
    const one = await waits.ask('GET', `${path}/${run.runId}`);
    assert.equal(recoveryResponseSchema.parse(one.body).status, 'open');
    const all = await waits.ask('GET', path);
    assert.equal(recoveryListSchema.parse(all.body).recoveries[0]?.id, run.runId);

    const healed = await open(t, {
      ...runThrough(ended('healed')),
      runWithId: async () => ({ ...run, status: 'COMPLETED' }),
    });
    const { body } = await healed.ask('GET', `${path}/${run.runId}`);
    assert.deepEqual([body.status, body.sentence], ['healed', ended('healed').outcome?.sentence]);
  });

  it('follows a recovery to its new run after a reset', async (t) => {
    const newest = { ...run, runId: 'b2b2c3d4-0000-4000-8000-000000000000' };
    const { ask } = await open(t, {
      ...runThrough({ ...waiting(), firstRun: run.runId }),
      runWithId: async () => ({ ...run, status: 'TERMINATED' }),
      newestRun: async () => newest,
    });
    const { body } = await ask('GET', `${path}/${run.runId}`);
    assert.deepEqual([body.status, body.id], ['open', newest.runId]);
  });

  it('reports an open recovery even if no worker responds', async (t) => {
    const noWorker = failure('NoWorker', { what: 'No worker responded.' });
    const { ask } = await open(t, { runWithId: async () => run, state: () => Promise.reject(noWorker) });
    const { status, body } = await ask('GET', `${path}/${run.runId}`);
    assert.deepEqual([status, body.status], [200, 'open']);
    const started = await ask('POST', path, { body: { runbook: 'EtcdRecovery' } });
    assert.equal(started.status, 202);
    for (const { sentence } of [body, started.body])
      assert.match(sentence, /is open\. No worker is responding/);
  });

  it('rejects invalid requests even while Temporal is unreachable', async (t) => {
    const connect = failing('TemporalUnreachable');
    const { ask } = await serve(t, { apis: [recoveriesApi], clusters, connect });
    const cases: [method: string, path: string, body: unknown, status: number, expected: RegExp][] = [
      ['POST', '/v1/clusters/other/recoveries', {}, 404, /Cluster other is not in/],
      ['POST', '/v1/clusters/toString/recoveries', {}, 404, /Cluster toString is not in/],
      ['POST', path, { runbook: 'Reboot' }, 400, /`runbook`/],
      ['POST', path, { runbook: 'reboot it' }, 400, /`runbook`/],
      ['POST', path, { parameters: { days: 7 } }, 400, /`parameters` requires `runbook`/],
      ['POST', path, { runbook: 'EtcdSpace', parameters: { days: 7 } }, 400, /no parameter "days"/],
      ['POST', path, { node: 'master-9' }, 404, /no master master-9\. Known masters: master-0/],
      ['POST', path, { breakGlass: true }, 400, /breakGlass/],
      ['POST', path, ['lab'], 400, /expected object/],
      ['DELETE', path, undefined, 405, /GET, POST/],
      ['GET', '/v1/nodes', undefined, 404, /openapi\.json/],
    ];
    for (const [method, at, body, status, expected] of cases) {
      const response = await ask(method, at, { body });
      assert.equal(response.status, status, `${method} ${at}`);
      assert.match(errorResponseSchema.parse(response.body).error.message, expected);
    }
    assert.equal((await ask('POST', path)).status, 503);
  });

  it('rejects an unknown runbook without a worker, unless it may be a custom one', async (t) => {
    const statusWith = async (hasCustomRunbooks: boolean) => {
      const { ask } = await open(t, { customRunbooks: failing('NoWorker') }, { hasCustomRunbooks });
      return (await ask('POST', path, { body: { runbook: 'Reboot' } })).status;
    };
    assert.deepEqual([await statusWith(false), await statusWith(true)], [400, 503]);
  });

  it('starts a custom runbook only with valid parameters', async (t) => {
    const days = { type: 'integer', min: 1, description: 'Age' } as const;
    const force = { type: 'boolean', default: false, description: 'Force' } as const;
    const customRunbooks = async () => ({
      names: ['Tune'],
      errors: [],
      parameters: { Tune: { days, force } },
    });
    const { ask, requests } = await open(t, { customRunbooks }, { hasCustomRunbooks: true });
    for (const body of [
      { runbook: 'Reboot' },
      { runbook: 'Tune' },
      { runbook: 'Tune', parameters: { days: '7' } },
      { runbook: 'Tune', parameters: { days: [7] } },
    ])
      assert.equal((await ask('POST', path, { body })).status, 400, JSON.stringify(body));
    const { status } = await ask('POST', path, { body: { runbook: 'Tune', parameters: { days: 7 } } });
    assert.deepEqual(
      [status, requests.map(([{ parameters }, runbook]) => [runbook, parameters])],
      [202, [['Tune', { days: 7, force: false }]]],
    );
  });

  it('returns 404 for an unknown recovery', async (t) => {
    const { ask } = await open(t);
    const { status, body } = await ask('GET', `${path}/unknown`);
    assert.deepEqual([status, body.error.code], [404, 'NotFound']);
  });

  it('starts nothing if the diagnosis fails', async (t) => {
    const undiagnosed = await open(t, { diagnose: failing('RunFailed') });
    assert.equal((await undiagnosed.ask('POST', path)).status, 503);
    const unserved = await open(t, { diagnose: failing('NoWorker') });
    assert.equal((await unserved.ask('POST', path)).status, 503);
    assert.deepEqual([undiagnosed.requests.length, unserved.requests.length], [0, 0]);
  });

  it('serves exactly what its OpenAPI document describes', async (t) => {
    const { ask } = await open(t, { newestRun: async () => run, runWithId: async () => run });
    const { body } = await ask('GET', '/v1/openapi.json');
    assert.equal(body.openapi, '3.1.0');
    const paths = Object.entries(body.paths as Record<string, Record<string, unknown>>);
    assert.ok(paths.length > 0);
    for (const [written, operations] of paths) {
      const at = written.replace('{cluster}', 'lab').replace('{id}', run.runId);
      for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']) {
        const { status } = await ask(method, at);
        const operation = operations[method.toLowerCase()] as { responses: object } | undefined;
        if (operation)
          assert.ok(Object.hasOwn(operation.responses, status), `${method} ${at} returns ${status}`);
        else assert.equal(status, 405, `${method} ${at} is not described`);
      }
    }
    const { properties } =
      body.paths['/v1/clusters/{cluster}/recoveries'].post.requestBody.content['application/json'].schema;
    assert.deepEqual(Object.keys(properties), ['runbook', 'parameters', 'node', 'reason']);
  });
});
