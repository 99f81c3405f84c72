import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { overrideAnnotation } from '../../../domain/overrides/annotation.ts';
import { overrideTargets } from '../../../domain/overrides/override.ts';
import { remove } from '../../../lab/cluster/api/client.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { operatorKinds } from '../../../lab/platform/crds/cluster.ts';
import { definition } from '../../../lab/platform/crds/schema.ts';
import { workDone } from '../../temporal/overrides/support/lease-workflows.ts';
import {
  overrideBundle,
  overrideWorker,
  startOverride,
  watchdogOf,
} from '../../temporal/overrides/support/overrides.ts';
import { until } from '../../temporal/support/processes.ts';
import { spawnWorker, type WorkerProcess } from '../../temporal/support/worker-process.ts';
import { writesByCpr } from '../support/checks/audit.ts';
import { type LabFixture, openLabFixture } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

/** Uses the etcd operator's resource on a lab without the operator. The object and cpr's RBAC permissions are real. */
const { object: path, key } = overrideTargets['etcd-unsafe-override'];
const [collection = '', name = ''] = path.split(/\/(?=[^/]*$)/);
const etcds = definition(operatorKinds.find(({ kind }) => kind === 'Etcd')!);

let fixture: LabFixture;
let worker: WorkerProcess;
let bundle: Awaited<ReturnType<typeof overrideBundle>>;

before(async () => {
  bundle = await overrideBundle();
  fixture = await openLabFixture();
  const { lab } = fixture;
  assert.equal(lab.platform, 'none', 'with a platform, the operator would own the object');
  await lab.kubectl(['apply', '-f', '-'], { input: JSON.stringify(etcds) });
  // Each request may reach a different master, and each API server discovers a new kind independently.
  const everywhere = async () => {
    for (let times = 0; times < 3 * lab.masters.length; times++) await lab.api.get(collection);
    return true as const;
  };
  await waitUntil('every API server serves the kind', everywhere, { withinMs: 60_000 });
  worker = await startWorker();
});
after(async () => {
  await worker.kill();
  await fixture.lab.kubectl(['delete', '-f', '-'], { input: JSON.stringify(etcds) });
  await fixture[Symbol.asyncDispose]();
  bundle.remove();
});

test('an override is set and reverted without touching other fields of the object', async () => {
  const since = new Date().toISOString();
  await makeObject({ overrides: { theirs: 'a', more: 'b\n' }, annotations: { 'theirs/too': 'c' } });
  const found = await contents();
  const run = await setOverride('until-told');
  await untilHeld();
  assert.match(
    (await contents()).annotations[overrideAnnotation] ?? '',
    /"before":\{"value":\{"more":"b\\n"/,
  );
  await fixture.lab.api.send('PATCH', path, overriding({ theirs: 'changed', new: 'd' }));
  await run.signal(workDone);
  assert.equal((await run.result()).end.outcome, 'restored');
  assert.deepEqual(await contents(), {
    ...found,
    overrides: { theirs: 'changed', more: 'b\n', new: 'd' },
  });
  // Other tests' runs may write to other kinds at the same time.
  const writes = await writesByCpr(fixture.lab, since);
  const ours = writes.filter((write) => write.includes('etcds'));
  assert.deepEqual(ours, ['patch etcds: 200', 'patch etcds: 200']);
});

test('after `temporal workflow terminate`, the watchdog removes a field that did not exist before', async () => {
  await makeObject({});
  const run = await setOverride('for-ever');
  await untilHeld();
  await run.terminate('as a person would');
  await assertReverted('owner-over', undefined);
});

test('after the worker is killed and its run is terminated, the next worker reverts the override', async () => {
  await makeObject({ overrides: { theirs: 'a' } });
  const run = await setOverride('for-ever');
  await untilHeld();
  await worker.kill();
  await run.terminate('the host is gone');
  worker = await startWorker();
  await assertReverted('owner-over', { theirs: 'a' });
});

test('after the Temporal server is killed and restarted, the override is reverted at its deadline', async () => {
  await makeObject({ overrides: { theirs: 'a' } });
  const run = await setOverride('for-ever', 20_000);
  await untilHeld();
  await fixture.temporal.killServer();
  await fixture.temporal.startServerAgain();
  await until(async () => (await contents()).overrides?.[key] === undefined, 120);
  assert.deepEqual(await contents(), { overrides: { theirs: 'a' }, annotations: {} });
  // The run finishes shortly after its override and holds the cluster lock until then.
  await assert.rejects(run.result());
});

test('a change by another client is reported and preserved', async () => {
  await makeObject({ overrides: { theirs: 'a' } });
  const run = await setOverride('for-ever');
  await untilHeld();
  await fixture.lab.api.send('PATCH', path, overriding({ [key]: 'mine' }));
  await run.terminate('as a person would');
  const { end } = await watchdogOf(fixture.temporal.client, fixture.lab.name).result();
  assert.deepEqual([end?.outcome, end?.keyRemains], ['foreign', true]);
  assert.match(
    end?.evidence.join('; ') ?? '',
    /UnstableEtcd is "mine" in \/spec\/unsupportedConfigOverrides/,
  );
  assert.deepEqual((await contents()).overrides, { theirs: 'a', [key]: 'mine' });
});

function startWorker(): Promise<WorkerProcess> {
  const env = { TEMPORAL_ADDRESS: fixture.temporal.server.address };
  return spawnWorker({ entry: overrideWorker, args: [fixture.inventory, bundle.codePath], env });
}

function setOverride(work: 'until-told' | 'for-ever', holdMs = 600_000) {
  return startOverride(fixture.temporal.client, fixture.lab.name, work, { holdMs });
}

async function assertReverted(because: string, overrides: Contents['overrides']): Promise<void> {
  const result = await watchdogOf(fixture.temporal.client, fixture.lab.name).result();
  assert.deepEqual([result.because, result.end?.outcome], [because, 'restored']);
  assert.deepEqual(await contents(), { overrides, annotations: {} });
}

async function untilHeld(): Promise<void> {
  await until(async () => (await contents()).overrides?.[key] === true);
}

interface Contents {
  /** Undefined if the object has no such field. */
  overrides?: Record<string, unknown> | undefined;
  annotations: Record<string, string>;
}

function overriding(overrides: Contents['overrides']) {
  return { spec: { unsupportedConfigOverrides: overrides } };
}

/** Recreates the object for each test, so that leftovers cannot make the next test pass. */
async function makeObject({ overrides, annotations }: Partial<Contents>): Promise<void> {
  await remove(fixture.lab.api, path);
  await fixture.lab.api.send('POST', collection, {
    apiVersion: 'operator.openshift.io/v1',
    kind: 'Etcd',
    metadata: { name, annotations },
    ...overriding(overrides),
  });
}

async function contents(): Promise<Contents> {
  const { spec, metadata } = await fixture.lab.api.get<
    ReturnType<typeof overriding> & { metadata: { annotations?: Record<string, string> } }
  >(path);
  return { overrides: spec.unsupportedConfigOverrides, annotations: metadata.annotations ?? {} };
}
