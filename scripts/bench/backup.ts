import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BackupResult } from '../../domain/backups/backup.ts';
import { setQuota } from '../../lab/faults/kubeadm/etcd.ts';
import { silentProgress } from '../../lab/host/progress.ts';
import { ensureCommands } from '../../lab/host/requirements.ts';
import { mustRun } from '../../lab/host/run.ts';
import type { Lab } from '../../lab/lab.ts';
import { sshConfigPath } from '../../lab/node/ssh.ts';
import { type LabFixture, openLabFixture } from '../../test/lab/support/lab-fixture.ts';
import { etcdClient } from '../../test/lab/support/writer.ts';
import { startS3Server } from '../../test/support/s3-server.ts';
import { runbookQueue } from '../../workflows/messages.ts';
import { asRoot, until } from './incidents.ts';
import { onMember } from './kubeadm-incidents.ts';

const NODE = 'master-0';
const SIZES = [200e6, 2000e6];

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

/** At each size: nothing, a bare script, and EtcdBackup without its test, with it, and to S3. Needs one kubeadm master. */
export async function measureBackups(lab: Lab, say: (text: string) => void): Promise<BackupTimes[]> {
  await ensureCommands([{ command: 'age', package: 'age', why: 'for the bare script' }], silentProgress());
  await setQuota(lab, NODE, 8e9);
  await using s3 = await startS3Server();
  const post = await etcdClient(lab);
  const variants = {
    'EtcdBackup, no test': { restoreTest: false },
    'EtcdBackup, tested': {},
    'EtcdBackup, no test, S3': { restoreTest: false, s3: s3.bucket() },
  };
  const rows: BackupTimes[] = [];
  for (const bytes of SIZES) {
    say(`growing etcd to ${bytes / 1e6} MB`);
    await growTo(post, bytes);
    const measure = async (what: string, work: () => Promise<unknown>, pid?: number) => {
      await mustRun(['sync']);
      say(what);
      rows.push({ bytes, what, ...(await whileWriting(post, work, pid)) });
    };
    await measure('idle', () => sleep(10_000));
    await measure('script', () => bareBackup(lab));
    for (const [what, settings] of Object.entries(variants)) {
      await using stage = await openLabFixture((cluster) =>
        Object.assign(cluster, { backups: { keep: 1, ...settings } }),
      );
      const { pid } = await stage.startWorker();
      // A worker in service has its SSH connections and its code loaded.
      const check = {
        workflowId: 'warm-up',
        taskQueue: runbookQueue,
        args: [{ cluster: lab.name, propose: false }],
      };
      await stage.temporal.client.workflow.execute('HealthCheck', check);
      await measure(what, () => backUp(stage), pid);
    }
  }
  return rows;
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

async function backUp({ temporal, lab }: LabFixture): Promise<void> {
  const options = { workflowId: 'bench', taskQueue: runbookQueue, args: [{ cluster: lab.name }] };
  const result: BackupResult = await temporal.client.workflow.execute('EtcdBackup', options);
  if (result.status !== 'stored') throw new Error(`no backup: ${result.reason}`);
}

async function whileWriting(
  post: Post,
  work: () => Promise<unknown>,
  pid?: number,
): Promise<Omit<BackupTimes, 'bytes' | 'what'>> {
  const resident = () =>
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid ?? 'self'}/status`, 'utf8'))?.[1]) * 1024;
  const before = resident();
  let peak = before;
  const latencies: number[] = [];
  const done = new AbortController();
  const sampler = setInterval(() => (peak = Math.max(peak, resident())), 50);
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
    ...(pid !== undefined && { grewBytes: peak - before }),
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
