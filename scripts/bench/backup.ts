import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BackupResult } from '../../domain/backups/backup.ts';
import { setQuota } from '../../lab/faults/kubeadm/etcd.ts';
import { ensureCommands } from '../../lab/host/requirements.ts';
import type { Lab } from '../../lab/lab.ts';
import { sshConfigPath } from '../../lab/node/ssh.ts';
import { mustRun } from '../../lib/process.ts';
import { silentProgress } from '../../lib/progress.ts';
import { openLabFixture } from '../../test/lab/support/lab-fixture.ts';
import { etcdClient } from '../../test/lab/support/writer.ts';
import { startS3Server } from '../../test/support/backups/s3-server.ts';
import { runbookQueue } from '../../workflows/messages.ts';
import { asRoot, until } from './runbooks/incidents.ts';
import { onMember } from './runbooks/kubeadm-incidents.ts';

const NODE = 'master-0';
const SIZES = [200e6, 2000e6];
const ROUNDS = 5;

export interface BackupTimes {
  bytes: number;
  what: string;
  ms: number;
  /** Of a client's writes to etcd in that time. */
  latencyMs: { median: number; p99: number };
  /** By how much the worker's resident memory grew at most. */
  grewBytes?: number;
}

type Post = Awaited<ReturnType<typeof etcdClient>>;

/**
 * At each size: nothing, a bare script in turns with EtcdBackup without its test, then EtcdBackup with the test and to S3.
 * Needs one kubeadm master.
 */
export async function measureBackups(lab: Lab, say: (text: string) => void): Promise<BackupTimes[]> {
  await ensureCommands([{ command: 'age', package: 'age', why: 'for the bare script' }], silentProgress());
  await setQuota(lab, NODE, 8e9);
  await using s3 = await startS3Server();
  const post = await etcdClient(lab);
  const runs: BackupTimes[] = [];
  for (const bytes of SIZES) {
    say(`growing etcd to ${bytes / 1e6} MB`);
    await growTo(post, bytes);
    const measure = async (what: string, work: () => Promise<unknown>, grew?: () => number) => {
      await mustRun(['sync']);
      const run = { bytes, what, ...(await whileWriting(post, work, grew)) };
      say(`${what}: ${(run.ms / 1000).toFixed(1)} s`);
      runs.push(run);
    };
    await measure('idle', () => sleep(10_000));
    await withWorker(lab, { restoreTest: false }, async (...worker) => {
      for (let round = 0; round < ROUNDS; round++) {
        await measure('script', () => bareBackup(lab));
        await measure('EtcdBackup, no test', ...worker);
      }
    });
    await withWorker(lab, {}, (...worker) => measure('EtcdBackup, tested', ...worker));
    await withWorker(lab, { restoreTest: false, s3: s3.bucket() }, (...worker) =>
      measure('EtcdBackup, no test, S3', ...worker),
    );
  }
  return [...Map.groupBy(runs, ({ bytes, what }) => `${bytes} ${what}`).values()].map(summarize);
}

/** The median run, with the largest growth of any. */
function summarize(runs: BackupTimes[]): BackupTimes {
  const median = runs.toSorted((a, b) => a.ms - b.ms)[Math.floor(runs.length / 2)]!;
  if (median.grewBytes === undefined) return median;
  return { ...median, grewBytes: Math.max(...runs.map(({ grewBytes = 0 }) => grewBytes)) };
}

/** `grew` returns by how much the worker's resident memory has grown since before its first backup. */
async function withWorker(
  lab: Lab,
  settings: object,
  work: (backUp: () => Promise<void>, grew: () => number) => Promise<void>,
): Promise<void> {
  await using fixture = await openLabFixture((cluster) =>
    Object.assign(cluster, { backups: { keep: 1, ...settings } }),
  );
  const { pid } = await fixture.startWorker();
  const { workflow } = fixture.temporal.client;
  const args = [{ cluster: lab.name, propose: false }];
  const options = { workflowId: 'bench', taskQueue: runbookQueue, args };
  // A worker in service has its SSH connections and its code loaded.
  await workflow.execute('HealthCheck', options);
  const resident = () =>
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024;
  const before = resident();
  const backUp = async () => {
    const result: BackupResult = await workflow.execute('EtcdBackup', options);
    if (result.status !== 'stored') throw new Error(`no backup: ${result.reason}`);
  };
  await work(backUp, () => resident() - before);
}

async function growTo(post: Post, bytes: number): Promise<void> {
  const value = randomBytes(1_000_000).toString('base64');
  const put = () =>
    post(NODE, '/v3/kv/put', { key: btoa(`/ballast/${crypto.randomUUID()}`), value }).catch(() => {});
  // The gateway's response has more fields than the client's type.
  const size = async () =>
    Number(((await post(NODE, '/v3/maintenance/status', {})) as { dbSize?: string }).dbSize);
  await until(() => size().then(Boolean, () => false));
  while ((await size()) < bytes) await Promise.all(Array.from({ length: 8 }, put));
}

async function bareBackup(lab: Lab): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-bench-'));
  const file = '/var/lib/etcd/bench.db';
  try {
    await onMember(lab, NODE, `etcdctl snapshot save ${file}`);
    const copy = `ssh -F "$0" ${NODE} sudo cat ${file} | age -e -i "$1" -o "$2"`;
    const paths = [
      sshConfigPath(lab.settings),
      join(lab.dir, 'snapshots.identity'),
      join(directory, 'backup.age'),
    ];
    await mustRun(['bash', '-o', 'pipefail', '-c', copy, ...paths], { timeoutMs: 600_000 });
    await asRoot(lab, NODE, `rm ${file}`);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function whileWriting(
  post: Post,
  work: () => Promise<unknown>,
  grew?: () => number,
): Promise<Omit<BackupTimes, 'bytes' | 'what'>> {
  let peak = 0;
  const latencies: number[] = [];
  const done = new AbortController();
  const sampler = setInterval(() => (peak = Math.max(peak, grew?.() ?? 0)), 50);
  const writing = (async () => {
    while (!done.signal.aborted) {
      const began = performance.now();
      await post(NODE, '/v3/kv/put', { key: btoa('/bench'), value: btoa('x') }).catch(() => {});
      latencies.push(performance.now() - began);
      await sleep(50);
    }
  })();
  const began = performance.now();
  await work().finally(() => {
    done.abort();
    clearInterval(sampler);
  });
  const ms = performance.now() - began;
  await writing;
  latencies.sort((a, b) => a - b);
  const at = (share: number) => latencies[Math.floor(share * (latencies.length - 1))] ?? Number.NaN;
  return {
    ms,
    latencyMs: { median: at(0.5), p99: at(0.99) },
    ...(grew && { grewBytes: peak }),
  };
}

const line = (what: string, ...cells: string[]) =>
  what.padEnd(26) + cells.map((cell) => cell.padStart(9)).join('');

export function backupTable(rows: readonly BackupTimes[]): string {
  const lines = rows.map(({ bytes, what, ms, latencyMs, grewBytes }) => {
    const script = rows.find((row) => row.bytes === bytes && row.what === 'script')!;
    const times = what === 'idle' ? ['-', '-'] : [(ms / 1000).toFixed(1), (ms / script.ms).toFixed(2)];
    const grew = grewBytes === undefined ? '-' : (grewBytes / 1e6).toFixed(0);
    return line(
      what,
      String(bytes / 1e6),
      ...times,
      grew,
      latencyMs.median.toFixed(0),
      latencyMs.p99.toFixed(0),
    );
  });
  return [line('', 'etcd, MB', 'seconds', 'ratio', 'grew, MB', 'p50, ms', 'p99, ms'), ...lines].join('\n');
}
