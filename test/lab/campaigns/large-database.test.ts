import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { lowerQuota, restoreQuota } from '../../../lab/faults/etcd/full.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { requireHealthyEtcd } from '../support/etcd/cases.ts';
import { assertEtcdHealthy } from '../support/etcd/health.ts';
import { until } from '../support/etcd/operator.ts';
import { untilEtcdApprovalRequest } from '../support/etcd/recoveries.ts';
import { assertDataLossMatchesPlan, openRestoreFixture } from '../support/etcd/restore-fixture.ts';
import { removeRetained } from '../support/leftovers.ts';
import { exclusive, labs } from '../support/use-lab.ts';
import { etcdClient, startWriter } from '../support/writer.ts';

// Needs 20 GB of disk and 20 GB of memory.
const restore = await openRestoreFixture(exclusive(labs.openshift));
const { lab, fixture } = restore;
const GiB = 1024 ** 3;
await fixture.startWorker();

const post = await etcdClient(lab);
const megabyte = randomBytes(1_000_000).toString('base64');
/** If the whole database consists of 1 MB values, the three members together can exhaust 24 GiB of memory. */
const ballast = randomBytes(50_000).toString('base64');

/** Writes to etcd directly, below a prefix that no API server caches. */
function put(key: string, value = megabyte) {
  return post('master-0', '/v3/kv/put', { key: btoa(`/kubernetes.io/ballast/${key}`), value });
}

/** Under this load some writes time out, so each is retried. */
function write(what: string, send: () => Promise<unknown>) {
  return until(what, 5, () => send().then(() => true));
}

async function putMany(count: number, writers: number, send: () => Promise<unknown>) {
  await Promise.all(
    Array.from({ length: writers }, async () => {
      for (let n = 0; n < count / writers; n++) await write('a write to etcd', send);
    }),
  );
}

function writeConfigMap(name: string, data: Record<string, string>) {
  const path = '/api/v1/namespaces/default/configmaps';
  const create = () => lab.api.send('POST', path, { metadata: { name }, data });
  return write(`ConfigMap ${name}`, () => create().catch(() => lab.api.get(`${path}/${name}`)));
}

/** etcd keeps its last 10,000 writes in memory, also after a restart. */
function flushRaftLog() {
  return putMany(10_200, 40, () => put('flush', btoa('x')));
}

const isFull = (error: Error) => error.message.includes('database space exceeded');

const fileBytes = async (node: string) =>
  Number(await on(lab, node, 'stat', '-c', '%s', '/var/lib/etcd/member/snap/db'));

async function growTo(bytes: number) {
  while ((await fileBytes('master-0')) < bytes) await putMany(960, 20, () => put(randomUUID(), ballast));
}

/** Samples the anonymous memory of each process, which leaves out the mapped database, and reports the peak by program. */
function reportPeakMemory(t: TestContext) {
  const peaks = new Map<string, number>();
  let before: typeof peaks | undefined;
  const timer = setInterval(() => {
    for (const pid of readdirSync('/proc').filter(Number)) {
      try {
        const [, program = '', kB = 0] =
          /^Name:\s+(\S+)[^]*RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
        const name = readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('worker/main.ts')
          ? 'worker'
          : program;
        peaks.set(name, Math.max(peaks.get(name) ?? 0, Math.round(Number(kB) / 1024)));
      } catch {
        // The process has exited.
      }
    }
    before ??= new Map(peaks);
  }, 500);
  t.after(() => {
    clearInterval(timer);
    t.diagnostic(
      `peak MiB: ${[...peaks]
        .filter(([, MiB]) => MiB >= 20)
        .map(([name, MiB]) => `${name} ${MiB} (${before?.get(name) ?? 0} before)`)
        .join(', ')}`,
    );
  });
}

async function untilPlanned(t: TestContext) {
  const startedAt = performance.now();
  const state = await untilEtcdApprovalRequest(await restore.recover());
  t.diagnostic(`${state.runbook} planned after ${Math.round((performance.now() - startedAt) / 1000)} s`);
  return state;
}

test('EtcdSpace recovers etcd at a quota of 2 GiB', async (t) => {
  await requireHealthyEtcd(lab);
  const data = { text: 'x'.repeat(100_000) };
  for (let n = 0; n < 2000; n++) await writeConfigMap(`large-${n}`, data);
  await growTo(1.4 * GiB);
  await flushRaftLog();
  for (const node of lab.masters) await lowerQuota(lab, node, 2 * GiB);
  for (let n = 0; !(await put('history').then(() => false, isFull)); n++)
    assert.ok(n < 2500, 'etcd fills up');
  reportPeakMemory(t);
  const { digest } = await untilPlanned(t);
  await restore.runAs('grace', 'approve', lab.name, `--digest=${digest}`);
  await restore.expectOutcome(t, 'healed');
  for (const node of lab.masters) assert.ok((await fileBytes(node)) < 1.7 * GiB, node);
  await put('history');
  await assertHealthyAndClean(fixture);
});

test('EtcdQuorumRestore restores more than 2 GiB', async (t) => {
  await removeRetained(lab);
  await growTo(1.4 * GiB);
  await flushRaftLog();
  for (const node of lab.masters) await restoreQuota(lab, node);
  await growTo(2.1 * GiB);
  await requireHealthyEtcd(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await restore.loseQuorumExceptOn('master-0');
  reportPeakMemory(t);
  await untilPlanned(t);
  const params = await restore.approve(t);
  await restore.expectOutcome(t, 'healed');
  await assertDataLossMatchesPlan(t, writer, params);
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
});
