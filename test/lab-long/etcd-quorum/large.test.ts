import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { lowerQuota, restoreQuota } from '../../../lab/faults/etcd/full.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { requireWhole } from '../support/etcd-cases.ts';
import { assertWhole } from '../support/etcd-health.ts';
import { until } from '../support/etcd-operator.ts';
import { untilEtcdGate } from '../support/etcd-recoveries.ts';
import { removeKept } from '../support/left-behind.ts';
import { assertAsPromised, openNight } from './support/night.ts';

// Needs 20 GB of disk and 20 GB of memory.
const night = await openNight('large', '10.68.0', 'main');
const { lab, stage } = night;
const GiB = 1024 ** 3;
await stage.startWorker();

/** Writes values of 1 MB that no API server caches. `$n` in the key counts up. */
function put(count: number, key: string) {
  const loop = `head -c 1000000 /dev/urandom >/tmp/value; for n in $(seq ${count}); do
    etcdctl --command-timeout=60s put /kubernetes.io/ballast/${key} </tmp/value >/dev/null || exit; done`;
  return on(lab, 'master-0', 'sh', '-c', 'crictl exec "$(crictl ps -q --name ^etcdctl$)" sh -c "$0"', loop);
}

/** Creates or changes a ConfigMap. Under this load the API's load balancer drops connections, so the write is retried. */
function writeConfigMap(name: string, data: Record<string, string>) {
  const path = '/api/v1/namespaces/default/configmaps';
  const write = async () => {
    await lab.api.send('PATCH', `${path}/${name}`, { data }).catch(async () => {
      await lab.api.send('POST', path, { metadata: { name }, data });
    });
    return true as const;
  };
  return until(`ConfigMap ${name} is written`, 5, write);
}

/** etcd keeps its last 10,000 writes in memory, also after a restart. */
async function flushRaftLog() {
  await Promise.all(
    Array.from({ length: 20 }, async () => {
      const name = randomUUID();
      for (let n = 0; n < 510; n++) await writeConfigMap(name, { n: `${n}` });
    }),
  );
}

const fileBytes = async (node: string) =>
  Number(await on(lab, node, 'stat', '-c', '%s', '/var/lib/etcd/member/snap/db'));

async function growTo(bytes: number) {
  const size = async () =>
    JSON.parse(await lab.etcdctl('master-0', ['endpoint', 'status', '-w', 'json']))[0].Status.dbSize;
  while ((await size()) < bytes) await put(50, `${randomUUID()}-$n`);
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
        // It has exited.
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
  const began = performance.now();
  const state = await untilEtcdGate(await night.recover());
  t.diagnostic(`${state.runbook} planned after ${Math.round((performance.now() - began) / 1000)} s`);
  return state;
}

test('EtcdSpace at a quota of 2 GiB', async (t) => {
  await requireWhole(lab);
  const data = { text: 'x'.repeat(100_000) };
  for (let n = 0; n < 2000; n++) await writeConfigMap(`large-${n}`, data);
  await growTo(1.4 * GiB);
  await flushRaftLog();
  for (const node of lab.masters) await lowerQuota(lab, node, 2 * GiB);
  await assert.rejects(async () => {
    for (let batch = 0; batch < 50; batch++) await put(50, 'history');
  }, /database space exceeded/);
  reportPeakMemory(t);
  const { digest } = await untilPlanned(t);
  await night.say('grace', 'approve', lab.name, `--digest=${digest}`);
  await night.ends(t, 'healed');
  for (const node of lab.masters) assert.ok((await fileBytes(node)) < 1.7 * GiB, node);
  await put(1, 'history');
});

test('a restore of more than 2 GiB', async (t) => {
  await removeKept(lab);
  await growTo(1.4 * GiB);
  await flushRaftLog();
  for (const node of lab.masters) await restoreQuota(lab, node);
  await growTo(2.05 * GiB);
  await requireWhole(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await night.break('etcd-quorum-lost', 'master-0');
  reportPeakMemory(t);
  await untilPlanned(t);
  const pins = await night.approve(t);
  await night.ends(t, 'healed');
  await assertAsPromised(t, writer, pins);
  await assertWhole(lab);
});
