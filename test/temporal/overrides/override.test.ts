import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { overrideStateQuery } from '../../../workflows/messages.ts';
import { until } from '../support/processes.ts';
import { recordHistory } from '../support/record-history.ts';
import type { TestTemporal } from '../support/temporal.ts';
import { stop, workDone } from './support/lease-workflows.ts';
import { startOverride, watchdogOf } from './support/overrides.ts';
import {
  failureOf,
  failureTypeOf,
  isHeld,
  type OverrideEnvironment,
  serveOverrides,
  setExternally,
} from './support/serve-overrides.ts';

describe('A temporary override', { concurrency: 4, timeout: 540_000 }, () => {
  let temporal: TestTemporal;
  let overrides: OverrideEnvironment;
  before(async () => {
    overrides = await serveOverrides([
      'released',
      'failed',
      'aborted',
      'deadline',
      'terminated',
      'watchdog-killed',
      'cancelled',
      'foreign',
    ]);
    ({ temporal } = overrides);
  });
  after(() => overrides.close());

  it('is set during the work, and fully reverted before the run continues', async (t) => {
    const object = await overrides.cluster(t, 'released');
    const found = object.text();
    const run = await startOverride(temporal.client, 'released', 'until-told');
    await until(() => isHeld(object));
    const watchdog = watchdogOf(temporal.client, 'released');
    assert.equal((await watchdog.query(overrideStateQuery)).phase, 'watching');
    await run.signal(workDone);
    const { done, end } = await run.result();
    assert.deepEqual(done, { value: 'worked' });
    assert.equal(end.outcome, 'restored');
    assert.equal(object.text(), found);
    assert.equal((await watchdog.result()).because, 'released');
    await recordHistory(watchdog, 'lease-released');
    assert.equal(object.patches().length, 2);
  });

  it('is reverted when the work fails, and the failure is propagated', async (t) => {
    const object = await overrides.cluster(t, 'failed');
    const found = object.text();
    const run = await startOverride(temporal.client, 'failed', 'fail');
    assert.match(await failureOf(run), /the work failed/);
    assert.equal(object.text(), found);
    assert.equal(object.patches().length, 2);
  });

  it('is reverted when the run is aborted, without waiting for the work', async (t) => {
    const object = await overrides.cluster(t, 'aborted');
    const found = object.text();
    const run = await startOverride(temporal.client, 'aborted', 'for-ever');
    await until(() => isHeld(object));
    await run.signal(stop);
    const { done, end } = await run.result();
    assert.equal(done, undefined);
    assert.equal(end.outcome, 'restored');
    assert.equal(object.text(), found);
  });

  it('is reverted at its deadline, and the run fails with LeaseOver', async (t) => {
    const object = await overrides.cluster(t, 'deadline');
    const found = object.text();
    const run = await startOverride(temporal.client, 'deadline', 'for-ever', { holdMs: 20_000 });
    assert.equal(await failureTypeOf(run), 'LeaseOver');
    assert.equal(object.text(), found);
    assert.equal(object.patches().length, 2);
  });

  it('is reverted when its run is terminated', async (t) => {
    const object = await overrides.cluster(t, 'terminated');
    const found = object.text();
    const run = await startOverride(temporal.client, 'terminated', 'for-ever');
    await until(() => isHeld(object));
    await run.terminate('by mistake');
    const watchdog = watchdogOf(temporal.client, 'terminated');
    const { because, end } = await watchdog.result();
    await recordHistory(watchdog, 'lease-owner-over');
    assert.equal(because, 'owner-over');
    assert.equal(end?.outcome, 'restored');
    assert.equal(object.text(), found);
  });

  it('is reverted by the run itself if the watchdog was terminated', async (t) => {
    const object = await overrides.cluster(t, 'watchdog-killed');
    const found = object.text();
    const run = await startOverride(temporal.client, 'watchdog-killed', 'until-told');
    await until(() => isHeld(object));
    await watchdogOf(temporal.client, 'watchdog-killed').terminate('by mistake');
    await run.signal(workDone);
    assert.equal((await run.result()).end.outcome, 'restored');
    assert.equal(object.text(), found);
  });

  it('is reverted, not abandoned, when the watchdog is canceled', async (t) => {
    const object = await overrides.cluster(t, 'cancelled');
    const found = object.text();
    const run = await startOverride(temporal.client, 'cancelled', 'until-told');
    await until(() => isHeld(object));
    const watchdog = watchdogOf(temporal.client, 'cancelled');
    await watchdog.cancel();
    assert.equal((await watchdog.result()).because, 'cancelled');
    assert.equal(object.text(), found);
    await run.signal(workDone);
    assert.equal((await run.result()).end.outcome, 'restored');
  });

  it('that was modified externally is reported and not overwritten', async (t) => {
    const object = await overrides.cluster(t, 'foreign');
    const run = await startOverride(temporal.client, 'foreign', 'until-told');
    await until(() => isHeld(object));
    setExternally(object, 'mine');
    const theirs = object.text();
    await run.signal(workDone);
    assert.equal(await failureTypeOf(run), 'LeaseForeign');
    assert.equal(object.text(), theirs);
    const { end } = await watchdogOf(temporal.client, 'foreign').result();
    assert.equal(end?.outcome, 'foreign');
    assert.match(
      end?.evidence.join('; ') ?? '',
      /UnstableEtcd is "mine" in \/spec\/unsupportedConfigOverrides/,
    );
  });
});
