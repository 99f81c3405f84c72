import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { KnownNotifier } from '../../../client/context.ts';
import type { Delivery } from '../../../workflows/messages.ts';
import { cpr, unusedGateway } from '../support/console.ts';

const notifiers: KnownNotifier[] = [
  { name: 'oncall', kind: 'pagerduty' },
  { name: 'ops', kind: 'slack' },
];
const known = { notifiers: new Map([['prod-eu-1', notifiers]]) };
const arrived: Delivery[] = notifiers.map(({ name, kind }) => ({ name, kind, state: 'arrived' }));

const failed = {
  at: '2026-11-22T03:00:00Z',
  sentence: 'Could not notify ops: HTTP 503',
  cluster: 'lab',
  target: 'ops',
  retrying: true,
};

describe('a failed delivery', () => {
  const old = { ...failed, at: '2026-11-20T03:00:00Z', sentence: 'Long ago', retrying: false };
  const gateway = {
    undelivered: async () => [failed, old],
    newestRun: async () => undefined,
    openRuns: async () => [],
  };

  for (const command of ['status', 'status lab', 'doctor lab']) {
    it(`is shown by cpr ${command} while it is retried, unlike one from two days ago`, async () => {
      const doctor = { ...unusedGateway().doctor, checkTemporal: async () => [], workers: async () => [] };
      const { out } = await cpr(command, { ...gateway, doctor });
      assert.match(out, /Could not notify ops: HTTP 503 \(still retrying\)/);
      assert.doesNotMatch(out, /Long ago/);
    });
  }
});

describe('cpr notify', () => {
  it('lists the targets and recent delivery failures', async () => {
    const sentence = 'ops was not notified: HTTP 404: no_service; check the URL in /etc/cpr/ops';
    const undelivered = async () => [{ ...failed, sentence }];
    const { code, out } = await cpr('notify prod-eu-1', { undelivered }, { known });
    assert.equal(code, 0);
    assert.match(out, /^ {2}oncall {2}PagerDuty\n {2}ops {5}Slack$/m);
    assert.match(out, /ops was not notified: HTTP 404/);
    assert.ok(out.split('\n').every((line) => line.length <= 80));
  });

  it('lists the targets while Temporal is unreachable, with unknown delivery status', async () => {
    const unreachable = { undelivered: () => Promise.reject(new Error('unreachable')) };
    const { code, out } = await cpr('notify prod-eu-1', unreachable, { known });
    assert.equal(code, 0);
    assert.match(out, /oncall[^]*Delivery status is unknown/);
  });

  it('reports that no targets are configured, and how to add one', async () => {
    const { out } = await cpr('notify prod-eu-1');
    assert.match(out, /^No notification targets are configured for prod-eu-1\.[^]*cpr explain notifications/);
  });

  it('--test exits with 0 if all deliveries succeed', async () => {
    const { code, out } = await cpr(
      'notify prod-eu-1 --test',
      { testNotifiers: async () => arrived },
      { known },
    );
    assert.equal(code, 0);
    assert.match(out, /^✓ oncall {2}test notification delivered \(PagerDuty\)$/m);
  });

  it('--test exits with 1 if a delivery fails, and shows why', async () => {
    const [oncall] = arrived;
    const refused: Delivery = { name: 'ops', state: 'failed', because: 'HTTP 404: no_service' };
    const testNotifiers = async () => [oncall!, refused];
    const { code, out } = await cpr('notify prod-eu-1 --test', { testNotifiers }, { known });
    assert.equal(code, 1);
    assert.match(out, /^✗ ops {5}HTTP 404: no_service$/m);
  });

  it('--test detects a worker with an outdated inventory', async () => {
    const older = { testNotifiers: async () => arrived.slice(0, 1) };
    const { code, out } = await cpr('notify prod-eu-1 --test', older, { known });
    assert.equal(code, 1);
    assert.match(out, /✗ ops .*restart the worker/);
  });

  it('--test exits with 1 if there are no targets', async () => {
    const { code, out } = await cpr('notify lab --test', { testNotifiers: async () => [] });
    assert.equal(code, 1);
    assert.match(out, /^No notification targets are configured/);
  });
});
