import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/client';
import { patched } from '../../../activities/simulator/overrides.ts';
import { watchdogId } from '../../../domain/overrides/override.ts';
import { decideSet, type JsonPatch } from '../../../domain/overrides/rules.ts';
import type { OverrideRequest, OverrideState } from '../../../domain/overrides/state.ts';
import { overrideStateQuery, releasedSignal } from '../../../workflows/messages.ts';
import type { OverrideLease } from '../../../workflows/watchdogs/override-lease.ts';
import { until } from '../support/processes.ts';
import type { TestTemporal } from '../support/temporal.ts';
import { type LateAttempt, workDone } from './support/lease-workflows.ts';
import { startOverride, watchdogOf } from './support/overrides.ts';
import {
  failureOf,
  failureTypeOf,
  isHeld,
  type OverrideEnvironment,
  serveOverrides,
  setExternally,
} from './support/serve-overrides.ts';

describe(
  'A temporary override that must not be set or cannot be reverted yet',
  { concurrency: 4, timeout: 540_000 },
  () => {
    let temporal: TestTemporal;
    let overrides: OverrideEnvironment;
    before(async () => {
      overrides = await serveOverrides(['not-ours', 'second', 'zombie', 'api-away', 'by-hand', 'retired']);
      ({ temporal } = overrides);
    });
    after(() => overrides.close());

    /** The failure type of an attempt to set the override now. */
    async function lateAttempt({ cluster: name, target, id, owner, deadline }: OverrideState) {
      const run = await temporal.client.workflow.start<typeof LateAttempt>('LateAttempt', {
        taskQueue: 'runbooks',
        workflowId: `late/${name}`,
        args: [{ cluster: name, lease: { target, id, owner, deadline } }],
      });
      return await failureTypeOf(run);
    }

    it('is not set if its key already exists, and the existing value is kept', async (t) => {
      const object = await overrides.cluster(t, 'not-ours');
      setExternally(object, true);
      const theirs = object.text();
      const run = await startOverride(temporal.client, 'not-ours', 'until-told');
      assert.equal(await failureTypeOf(run), 'LeaseForeign');
      assert.equal(object.text(), theirs);
      assert.equal(object.patches().length, 0);
    });

    it('is refused while the cluster has another active override', async (t) => {
      const object = await overrides.cluster(t, 'second');
      const first = await startOverride(temporal.client, 'second', 'until-told');
      await until(() => isHeld(object));
      const second = temporal.client.workflow.start('OverrideLease', {
        taskQueue: 'runbooks',
        workflowId: watchdogId('second'),
        args: [{}],
      });
      await assert.rejects(second, WorkflowExecutionAlreadyStartedError);
      // A different kind of run, which does not hold the cluster's lock.
      const other = await temporal.client.workflow.start('LeaseProbe', {
        taskQueue: 'runbooks',
        workflowId: 'other/second',
        args: [
          {
            cluster: 'second',
            work: 'until-told',
            terms: { target: 'etcd-unsafe-override', holdMs: 60_000, waitMs: 0 },
          },
        ],
      });
      assert.equal(await failureTypeOf(other), 'LeaseOpen');
      assert.ok(isHeld(object));
      await first.signal(workDone);
      assert.equal((await first.result()).end.outcome, 'restored');
    });

    it('is not set again by a delayed request or activity attempt after it was reverted', async (t) => {
      const object = await overrides.cluster(t, 'zombie');
      const found = object.text();
      object.interfere = ({ method }) =>
        method === 'PATCH' && object.patches().length === 1 ? 'cut' : undefined;
      const run = await startOverride(temporal.client, 'zombie', 'until-told');
      await until(() => isHeld(object));
      const override = await watchdogOf(temporal.client, 'zombie').query(overrideStateQuery);
      await run.signal(workDone);
      assert.equal((await run.result()).end.outcome, 'restored');
      const [inFlight] = object.patches();
      assert.equal(patched(object.read(), inFlight?.body as JsonPatch), undefined);
      assert.equal(await lateAttempt(override), 'LeaseOver');
      // The watchdog of a different override does not count.
      const another = await startOverride(temporal.client, 'zombie', 'until-told');
      await until(() => isHeld(object));
      assert.equal(await lateAttempt(override), 'LeaseOver');
      await another.signal(workDone);
      await another.result();
      assert.equal(object.text(), found);
    });

    it('is reverted as soon as the API is available again, however long that takes', async (t) => {
      const object = await overrides.cluster(t, 'api-away');
      const found = object.text();
      const run = await startOverride(temporal.client, 'api-away', 'for-ever');
      await until(() => isHeld(object));
      // A non-retryable error: the RBAC permission was removed.
      object.interfere = ({ method }) =>
        method === 'PATCH' ? { status: 403, body: { message: 'forbidden' } } : undefined;
      await run.terminate('by mistake');
      const watchdog = watchdogOf(temporal.client, 'api-away');
      await until(async () => (await watchdog.query(overrideStateQuery)).lastError !== undefined);
      assert.ok(isHeld(object));
      assert.equal(await lateAttempt(await watchdog.query(overrideStateQuery)), 'LeaseOver');
      object.interfere = () => undefined;
      assert.equal((await watchdog.result()).end?.outcome, 'restored');
      assert.equal(object.text(), found);
    });

    it('cannot be started manually with invalid input', async (t) => {
      await overrides.cluster(t, 'by-hand');
      const owner = { workflow: 'w', run: 'r' };
      const good = {
        cluster: 'by-hand',
        target: 'etcd-unsafe-override',
        owner,
        deadline: new Date().toISOString(),
      };
      for (const [index, input] of [
        undefined,
        'x',
        { ...good, target: 'constructor' },
        { ...good, cluster: 'released' },
        { ...good, owner: { workflow: 'w' } },
        { ...good, deadline: 'tomorrow' },
        { ...good, deadline: new Date(Date.now() + 365 * 86_400_000).toISOString() },
      ].entries()) {
        const run = await temporal.client.workflow.start('OverrideLease', {
          taskQueue: 'runbooks',
          workflowId: watchdogId('by-hand'),
          args: [input],
        });
        assert.equal(await failureTypeOf(run), 'BadRequest', String(index));
      }
      // With valid input, the watchdog finds nothing of its own to revert.
      const run = await temporal.client.workflow.start('OverrideLease', {
        taskQueue: 'runbooks',
        workflowId: watchdogId('by-hand'),
        args: [{ ...good, lookAgainMs: 0 }],
      });
      await run.signal(releasedSignal);
      assert.equal((await run.result()).end.outcome, 'already-gone');
    });

    const startManually = (input: OverrideRequest) =>
      temporal.client.workflow.start<typeof OverrideLease>('OverrideLease', {
        taskQueue: 'runbooks',
        workflowId: watchdogId(input.cluster),
        args: [input],
      });

    it('is not created for a retired target, but one created by an earlier release is reverted', async (t) => {
      const object = await overrides.cluster(t, 'retired', 'lab-lease-proof');
      const found = object.text();
      const request = {
        cluster: 'retired',
        target: 'lab-lease-proof',
        owner: { workflow: 'w', run: 'r' },
        deadline: new Date().toISOString(),
      } as const;
      assert.match(
        await failureOf(await startManually(request)),
        /"lab-lease-proof" is retired: no new override can be created/,
      );
      assert.equal(object.patches().length, 0);
      object.interfere = () => ({ status: 403, body: { message: 'not before the override is set' } });
      const continued = await startManually({ ...request, because: 'deadline' });
      const decision = decideSet(object.read(), { ...request, id: continued.firstExecutionRunId });
      assert.ok(decision.may === 'set');
      object.change((fields) => Object.assign(fields, patched(fields, decision.patch)));
      object.interfere = () => undefined;
      assert.equal((await continued.result()).end?.outcome, 'restored');
      assert.equal(object.text(), found);
    });
  },
);
