import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { WorkflowFailedError, type WorkflowHandle } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import type { ClusterConnection } from '../../../../activities/connections/cluster.ts';
import type { Activities } from '../../../../activities/contract.ts';
import { awaitBrake, readBrake } from '../../../../activities/engine/temporal/pause.ts';
import { awaitRunOver } from '../../../../activities/engine/temporal/run-over.ts';
import { createClusterActivities } from '../../../../activities/index.ts';
import { overrideAnnotation, valueAt } from '../../../../domain/overrides/annotation.ts';
import { type OverrideTargetName, overrideTargets } from '../../../../domain/overrides/override.ts';
import { startWorkers } from '../../../../worker/run-worker.ts';
import { overrideObject, type OverrideObject } from '../../../activities/support/override-object.ts';
import { startTestTemporal, type TestTemporal } from '../../support/temporal.ts';
import { testInventory } from '../../support/workers.ts';
import { overrideBundle } from './overrides.ts';

/** A dev server and real workers for override tests. Each cluster has its own fake API. */
export interface OverrideEnvironment {
  temporal: TestTemporal;
  cluster(t: TestContext, name: string, target?: OverrideTargetName): Promise<OverrideObject>;
  close(): Promise<void>;
}

export async function serveOverrides(names: readonly string[]): Promise<OverrideEnvironment> {
  const connections = new Map<string, ClusterConnection>();
  const bundle = await overrideBundle();
  const temporal = await startTestTemporal();
  const workers = await startWorkers({
    activities: {
      ...createClusterActivities((name) => connections.get(name)),
      awaitRunOver,
      readBrake,
      awaitBrake,
    } as Partial<Activities> as Activities,
    inventory: testInventory(names),
    bundle,
    connection: temporal.nativeConnection,
    namespace: 'default',
    identity: 'worker@test',
    shutdownGraceMs: 0,
  });
  return {
    temporal,
    async cluster(t, name, target = 'etcd-unsafe-override') {
      assert.ok(names.includes(name));
      const theirs = { theirs: 'as it was' };
      const object = await overrideObject(t, target, {
        spec: { unsupportedConfigOverrides: theirs },
        data: theirs,
      });
      connections.set(name, object.connection);
      return object;
    },
    async close() {
      await workers.stop();
      await temporal.close();
      bundle.remove();
    },
  };
}

const { parent, key } = overrideTargets['etcd-unsafe-override'];

export function isHeld(object: OverrideObject): boolean {
  const fields = object.read();
  return (
    valueAt(fields, [...parent, key]) === true &&
    Object.hasOwn(fields.metadata.annotations ?? {}, overrideAnnotation)
  );
}

/** Simulates an external write to the override's key. */
export function setExternally(object: OverrideObject, value: unknown): void {
  object.change((fields) => Object.assign(valueAt(fields, parent) as object, { [key]: value }));
}

type AnyRun = Pick<WorkflowHandle, 'result'>;

async function failure(run: AnyRun): Promise<ApplicationFailure> {
  const error: unknown = await run.result().then(
    () => undefined,
    (failed: unknown) => failed,
  );
  assert.ok(error instanceof WorkflowFailedError, `expected the run to fail, got ${String(error)}`);
  let cause: unknown = error;
  while (cause instanceof Error && !(cause instanceof ApplicationFailure)) cause = cause.cause;
  assert.ok(cause instanceof ApplicationFailure);
  return cause;
}

export async function failureOf(run: AnyRun): Promise<string> {
  return (await failure(run)).message;
}

export async function failureTypeOf(run: AnyRun): Promise<string | null | undefined> {
  return (await failure(run)).type;
}
