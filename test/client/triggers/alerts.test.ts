import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { levels } from 'pino';
import { failure } from '../../../client/failure.ts';
import type { Gateway } from '../../../client/gateway.ts';
import { alertsApi } from '../../../client/triggers/alerts/alerts-api.ts';
import { recoveriesApi } from '../../../client/triggers/recoveries/recoveries-api.ts';
import { serve } from './support/serve.ts';

/** A payload recorded from Alertmanager 0.25. */
const recorded = (status: string) =>
  JSON.parse(readFileSync(new URL(`support/alertmanager-${status}.json`, import.meta.url), 'utf8'));

const clusters = {
  'simulated-eu-1': { alerts: { cluster: 'simulated-eu-1' } },
  lab: { alerts: { cluster: 'lab', site: 'north' } },
  twin: { alerts: { site: 'north' } },
  unlabeled: {},
} as never;

async function listen(t: TestContext, more: Partial<Gateway> = {}) {
  const checks: Parameters<Gateway['requestHealthCheck']>[] = [];
  const resolved: [cluster: string, alerts: string[]][] = [];
  const gateway: Partial<Gateway> = {
    requestHealthCheck: async (...called) => ({ started: checks.push(called) === 1 }),
    notifyAlertsResolved: async (cluster, alerts) => void resolved.push([cluster, alerts]),
    missingWorkers: async () => ({ workflows: false, clusters: [] }),
    ...more,
  };
  const served = await serve(t, { apis: [alertsApi, recoveriesApi], gateway, clusters });
  const send = (body: unknown) => served.ask('POST', '/v1/alerts', { body });
  return { ...served, send, checks, resolved };
}

const withLabels = (...labels: Record<string, string>[]) => ({
  version: '4',
  alerts: labels.map((each) => ({ status: 'firing', labels: each })),
});

describe("Alertmanager's webhook", () => {
  it('requests one health check for all alerts in a payload, and records the caller', async (t) => {
    const { send, checks, log } = await listen(t);
    const { status, body } = await send(recorded('firing'));
    assert.equal(status, 200);
    assert.deepEqual(checks, [
      ['simulated-eu-1', 'portal (127.0.0.1)', ['etcdMembersDown', 'KubeNodeNotReady']],
    ]);
    const sentence = 'etcdMembersDown and KubeNodeNotReady on simulated-eu-1: health check requested.';
    assert.equal(body.sentence, sentence);
    assert.equal(log.at(-1)?.['msg'], sentence);
    assert.match((await send(recorded('firing'))).body.sentence, /recheck/);
  });

  for (const workflows of [true, false])
    it(`queues the check, and warns if no worker serves ${workflows ? 'workflows' : 'the cluster'}`, async (t) => {
      const { send, checks, log } = await listen(t, {
        missingWorkers: async (asked) => ({ workflows, clusters: [...asked] }),
      });
      const { status, body } = await send(recorded('firing'));
      assert.deepEqual([status, checks.length, body.clusters], [200, 1, ['simulated-eu-1']]);
      assert.match(body.sentence, /^No worker/);
      assert.deepEqual(body.missingWorkers, { workflows, clusters: body.clusters });
      assert.equal(log.at(-1)?.['level'], levels.values['warn']);
    });

  it('notifies an open run of resolved alerts, and starts nothing', async (t) => {
    const { send, checks, resolved } = await listen(t);
    assert.equal((await send(recorded('resolved'))).status, 200);
    assert.deepEqual(resolved, [['simulated-eu-1', ['etcdMembersDown', 'KubeNodeNotReady']]]);
    assert.deepEqual(checks, []);
  });

  it('ignores alerts that do not match exactly one cluster, and processes the rest', async (t) => {
    const { send, checks } = await listen(t);
    const { status, body } = await send(
      withLabels(
        { alertname: 'Both', cluster: 'lab', site: 'north' },
        { alertname: 'None', cluster: 'elsewhere' },
        { alertname: 'Half', cluster: 'lab' },
        { alertname: 'Clear', site: 'north' },
      ),
    );
    assert.equal(status, 200);
    assert.deepEqual(
      checks.map(([cluster]) => cluster),
      ['twin'],
    );
    assert.equal(body.ignored, 3);
    assert.match(body.sentence, /Both was ignored: .*lab and twin\. None was ignored: .*any cluster/);
  });

  it('returns 503 for transient failures, so that Alertmanager retries', async (t) => {
    const unreachable = failure('TemporalUnreachable', { what: 'Temporal is not responding.' });
    const { send } = await listen(t, { requestHealthCheck: () => Promise.reject(unreachable) });
    assert.equal((await send(recorded('firing'))).status, 503);
    assert.equal(alertsApi.refuse('TooMany', 'Too many.').status, 503);
    assert.equal(alertsApi.refuse('TooSlow', 'Too slow.').status, 503);
  });

  it('rejects anything but a version 4 payload, and reports what is wrong', async (t) => {
    const { send, ask, checks } = await listen(t);
    const cases: [unknown, RegExp][] = [
      [undefined, /expected object/],
      [[], /expected object/],
      [{ ...recorded('firing'), version: '3' }, /`version`/],
      [{ version: '4' }, /`alerts`/],
      [{ version: '4', alerts: [{ status: 'firing', labels: { a: 1 } }] }, /`alerts\.0\.labels\.a`/],
      [{ version: '4', alerts: [{ status: 'pending', labels: {} }] }, /`alerts\.0\.status`/],
    ];
    for (const [body, expected] of cases) {
      const response = await send(body);
      assert.equal(response.status, 400);
      assert.match(response.body.error.message, expected);
    }
    const got = await ask('GET', '/v1/alerts');
    assert.deepEqual([got.status, got.headers.allow], [405, 'POST']);
    assert.deepEqual(checks, []);
  });
});
