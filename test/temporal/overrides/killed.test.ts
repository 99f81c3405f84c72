import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { overrideObject, type OverrideObject } from '../../activities/support/override-object.ts';
import { until } from '../support/processes.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';
import { overrideBundle, overrideWorker, startOverride, watchdogOf } from './support/overrides.ts';

/** The etcd operator's spec, without the field that the override adds. */
const spec = { managementState: 'Managed' };

describe('A temporary override is reverted', { timeout: 540_000 }, () => {
  let temporal: TestTemporal;
  let bundle: Awaited<ReturnType<typeof overrideBundle>>;
  let worker: WorkerProcess;
  before(async () => {
    bundle = await overrideBundle();
    writeFileSync(join(bundle.directory, 'clusters.yaml'), inventory());
    temporal = await startTestTemporal();
    worker = await startWorker();
  });
  after(async () => {
    await worker.kill();
    await temporal.close();
    bundle.remove();
  });

  /** Starts the real worker for all three clusters. */
  function startWorker(): Promise<WorkerProcess> {
    const env = { TEMPORAL_ADDRESS: temporal.server.address };
    const file = join(bundle.directory, 'clusters.yaml');
    return spawnWorker({ entry: overrideWorker, args: [file, bundle.codePath], env });
  }

  async function cluster(t: TestContext, name: string): Promise<OverrideObject> {
    const object = await overrideObject(t, 'etcd-unsafe-override', { spec });
    // The kubeconfig is read for each activity, so it can be created after the worker starts.
    copyFileSync(object.kubeconfig, join(bundle.directory, name));
    return object;
  }

  const take = (name: string, holdMs: number) =>
    startOverride(temporal.client, name, 'for-ever', { target: 'etcd-unsafe-override', holdMs });

  it('by the next worker after its run and its worker are killed', async (t) => {
    const object = await cluster(t, 'worker');
    const found = object.text();
    const run = await take('worker', 600_000);
    await until(() => isSet(object));
    await worker.kill();
    await run.terminate('the host is gone');
    assert.ok(isSet(object));
    worker = await startWorker();
    const { because, end } = await watchdogOf(temporal.client, 'worker').result();
    assert.deepEqual([because, end?.outcome], ['owner-over', 'restored']);
    assert.equal(object.text(), found);
  });

  it('after the Temporal server is killed and restarted and its run is terminated', async (t) => {
    const object = await cluster(t, 'server');
    const found = object.text();
    const run = await take('server', 600_000);
    await until(() => isSet(object));
    await temporal.killServer();
    await sleep(1000);
    assert.ok(isSet(object));
    await temporal.startServerAgain();
    await untilDone(() => run.terminate('by mistake'));
    await until(() => !isSet(object));
    assert.equal(object.text(), found);
    const { because } = await untilDone(() => watchdogOf(temporal.client, 'server').result());
    assert.equal(because, 'owner-over');
  });

  it('once Temporal is back, if it expired while Temporal was down', async (t) => {
    const object = await cluster(t, 'deadline');
    const found = object.text();
    await take('deadline', 15_000);
    await until(() => isSet(object));
    const { deadline } = JSON.parse(object.read().metadata.annotations!['control-plane-recovery/lease']!) as {
      deadline: string;
    };
    await temporal.killServer();
    await sleep(Math.max(0, Date.parse(deadline) - Date.now()) + 500);
    assert.ok(isSet(object), 'the override cannot be reverted while Temporal is down');
    await temporal.startServerAgain();
    await until(() => !isSet(object));
    assert.equal(object.text(), found);
  });
});

function isSet(object: OverrideObject): boolean {
  const { unsupportedConfigOverrides = {} } = object.read()['spec'] as {
    unsupportedConfigOverrides?: object;
  };
  return Object.keys(unsupportedConfigOverrides).length > 0;
}

/** Retries a call: clients reconnect to a restarted server, but not on their first call. */
async function untilDone<T>(call: () => Promise<T>): Promise<T> {
  let done: { value: T } | undefined;
  await until(async () => {
    done = await call().then(
      (value) => ({ value }),
      () => undefined,
    );
    return done !== undefined;
  });
  return done!.value;
}

function inventory(): string {
  const clusters = ['worker', 'server', 'deadline'].map((name) => [
    name,
    {
      api: { kubeconfig: `./${name}` },
      ssh: { user: 'core' },
      masters: { 'master-0': { address: '192.0.2.10' } },
      approvals: 'open',
    },
  ]);
  return stringify({ clusters: Object.fromEntries(clusters) as object });
}
