import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { failure, type FailureCode } from '../../../client/failure.ts';
import type { Gateway } from '../../../client/gateway.ts';
import { recoveriesApi } from '../../../client/triggers/recoveries/recoveries-api.ts';
import {
  errorResponseSchema,
  recoveryListSchema,
  recoveryResponseSchema,
} from '../../../client/triggers/recoveries/schemas.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { unusedGateway } from '../support/console.ts';
import { run, runThrough } from '../support/runs.ts';
import { ended, waiting } from '../support/states.ts';
import { serve } from './support/serve.ts';

const clusters = { lab: { masters: { 'master-0': {}, 'master-1': {}, 'master-2': {} } } } as never;
const path = '/v1/clusters/lab/recoveries';

const failing = (code: FailureCode) => () => Promise.reject(failure(code, { what: 'It failed.' }));

/** An API for `lab`, where nothing is open unless `more` says so. */
async function open(t: TestContext, more: Partial<Gateway> = {}) {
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
  const served = await serve(t, { apis: [recoveriesApi], gateway, clusters });
  return { ...served, requests };
}

describe('the API for everybody', () => {
  it('starts the runbook that a health check finds, in the name of the caller, and says where to ask again', async (t) => {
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
    const told = recoveryResponseSchema.parse(body);
    assert.equal(told.address, `https://127.0.0.1:${port}${path}/${run.runId}`);
    assert.equal(headers.location, told.address);
    assert.match(
      told.sentence,
      /^KubeletAuthRecovery of lab has begun: .* changes nothing before that is approved\.$/,
    );
  });

  it('starts the runbook that was named, for the node that was named', async (t) => {
    const { ask, requests } = await open(t);
    await ask('POST', path, { body: { runbook: 'EtcdRecovery', node: 'master-2' } });
    const [[request, runbook] = []] = requests;
    assert.deepEqual([request?.node, runbook], ['master-2', 'EtcdRecovery']);
  });

  it('joins the open run when it is asked again, and says what that waits for', async (t) => {
    const { ask } = await open(t, {
      newestRun: async () => run,
      startRecovery: async () => ({ ...run, started: false }),
    });
    const { status, body } = await ask('POST', path);
    assert.equal(status, 200);
    const told = recoveryResponseSchema.parse(body);
    assert.match(
      told.sentence,
      /^Joined the recovery that was open: KubeletAuthRecovery for master-1 of lab has a plan/,
    );
    assert.match(told.waitsFor ?? '', /^1 approval until /);
  });

  it('says which recovery is open when another one is wanted', async (t) => {
    const other = failure('AnotherRecoveryOpen', { what: 'EtcdRecovery is open on lab.' });
    const { ask } = await open(t, { startRecovery: () => Promise.reject(other) });
    const { status, body } = await ask('POST', path, { body: { runbook: 'KubeletAuthRecovery' } });
    assert.equal(status, 409);
    assert.deepEqual(errorResponseSchema.parse(body).error, {
      code: 'Conflict',
      message: 'EtcdRecovery is open on lab.',
    });
  });

  it('tells how a recovery goes on, how it ended, and which ones there were', async (t) => {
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

  it('follows a recovery that was reset, which ended the run that was asked about', async (t) => {
    const newest = { ...run, runId: 'b2b2c3d4-0000-4000-8000-000000000000' };
    const { ask } = await open(t, {
      ...runThrough({ ...waiting(), firstRun: run.runId }),
      runWithId: async () => ({ ...run, status: 'TERMINATED' }),
      newestRun: async () => newest,
    });
    const { body } = await ask('GET', `${path}/${run.runId}`);
    assert.deepEqual([body.status, body.id], ['open', newest.runId]);
  });

  it('tells of an open recovery although no worker answers', async (t) => {
    const away = failure('NoWorker', { what: 'No worker answers.' });
    const { ask } = await open(t, { runWithId: async () => run, state: () => Promise.reject(away) });
    const { status, body } = await ask('GET', `${path}/${run.runId}`);
    assert.deepEqual([status, body.status], [200, 'open']);
  });

  it('refuses what it does not know, also while Temporal is away', async (t) => {
    const connect = failing('TemporalUnreachable');
    const { ask } = await serve(t, { apis: [recoveriesApi], clusters, connect });
    const cases: [method: string, path: string, body: unknown, status: number, says: RegExp][] = [
      ['POST', '/v1/clusters/other/recoveries', {}, 404, /no cluster other/],
      ['POST', '/v1/clusters/toString/recoveries', {}, 404, /no cluster toString/],
      ['POST', path, { runbook: 'Reboot' }, 400, /`runbook`/],
      ['POST', path, { node: 'master-9' }, 404, /no master master-9; it has master-0/],
      ['POST', path, { breakGlass: true }, 400, /breakGlass/],
      ['POST', path, ['lab'], 400, /expected object/],
      ['DELETE', path, undefined, 405, /GET, POST/],
      ['GET', '/v1/nodes', undefined, 404, /openapi\.json/],
    ];
    for (const [method, at, body, status, says] of cases) {
      const answer = await ask(method, at, { body });
      assert.equal(answer.status, status, `${method} ${at}`);
      assert.match(errorResponseSchema.parse(answer.body).error.message, says);
    }
    assert.equal((await ask('POST', path)).status, 503);
  });

  it('says so if there is no such recovery', async (t) => {
    const { ask } = await open(t);
    const { status, body } = await ask('GET', `${path}/unknown`);
    assert.deepEqual([status, body.error.code], [404, 'NotFound']);
  });

  it('starts nothing if the diagnosis fails', async (t) => {
    const unseen = await open(t, { diagnose: failing('RunFailed') });
    assert.equal((await unseen.ask('POST', path)).status, 503);
    const unserved = await open(t, { diagnose: failing('NoWorker') });
    assert.equal((await unserved.ask('POST', path)).status, 503);
    assert.deepEqual([unseen.requests.length, unserved.requests.length], [0, 0]);
  });

  it('serves exactly what its description in OpenAPI says', async (t) => {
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
          assert.ok(Object.hasOwn(operation.responses, status), `${method} ${at} answers ${status}`);
        else assert.equal(status, 405, `${method} ${at} is not described`);
      }
    }
    const { properties } =
      body.paths['/v1/clusters/{cluster}/recoveries'].post.requestBody.content['application/json'].schema;
    assert.deepEqual(Object.keys(properties), ['runbook', 'node', 'reason']);
  });
});
