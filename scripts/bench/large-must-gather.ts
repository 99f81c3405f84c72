import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { stringify } from 'yaml';
import { standardFiles } from '../../test/client/must-gather/support/archives.ts';

/** Equal blocks, so that the size is known before the file is generated. */
interface LargeFile {
  name: string;
  head?: string;
  blocks: number;
  block: (index: number) => Buffer;
}

/**
 * Writes a healthy cluster's must-gather, enlarged to about `bytes`: 5 % is one list of pods, 25 % are logs that a
 * diagnosis reads, and the rest are logs that it skips. Returns the size of its files.
 */
export async function writeLargeMustGather(
  path: string,
  bytes: number,
  signal: AbortSignal,
): Promise<number> {
  const archive = pack();
  let total = 0;
  async function fill() {
    const small = standardFiles().map(([name, text]) => ({
      name,
      blocks: 1,
      block: () => Buffer.from(text),
    }));
    for (const { name, head = '', blocks, block } of [...small, ...largeFiles(bytes)] as LargeFile[]) {
      const size = head.length + blocks * block(0).length;
      total += size;
      const file = archive.entry({ name: `must-gather.local.1/image/${name}`, size });
      file.write(Buffer.from(head));
      for (let index = 0; index < blocks; index += 1)
        if (!file.write(block(index))) await once(file as never, 'drain', { signal });
      file.end(null);
    }
    archive.finalize();
  }
  await Promise.all([
    fill(),
    pipeline(Readable.from(archive), createGzip({ level: 1 }), createWriteStream(path), { signal }),
  ]);
  return total;
}

function largeFiles(bytes: number): LargeFile[] {
  const sized = (name: string, size: number, block: LargeFile['block']) => ({
    name,
    block,
    blocks: Math.ceil(size / block(0).length),
  });
  const journal = linesOf(
    (id) =>
      `Nov 22 11:59:00.067767 master-0 kubenswrapper[2296]: I1122 11:59:00.067083    2296 kubelet.go:2453] "SyncLoop (PLEG): event for pod" pod="openshift-dns/dns-default" event={"ID":"${id}","Type":"ContainerStarted"}`,
  );
  const log = linesOf(
    (id) =>
      `2026-11-22T11:59:00.067767000Z {"level":"info","ts":"2026-11-22T11:59:00.067Z","caller":"mvcc/hash.go:137","msg":"storing new hash","hash":"${id}"}`,
  );
  const skipped = Array.from({ length: Math.round((bytes * 0.7) / log.length) }, (_, index) =>
    sized(`namespaces/app/pods/app-${index}/app/app/logs/current.log`, log.length, () => log),
  );
  return [
    {
      ...sized('namespaces/kube-system/core/pods.yaml', bytes * 0.05, podAt),
      head: 'kind: PodList\nitems:\n',
    },
    sized('host_service_logs/masters/kubelet_service.log', bytes * 0.15, () => journal),
    sized('namespaces/openshift-etcd/pods/etcd-master-0/etcd/etcd/logs/current.log', bytes * 0.1, () => log),
    ...skipped,
  ];
}

/** Hashes keep the compression ratio near that of real logs. */
function linesOf(line: (id: string) => string): Buffer {
  const ids = Array.from({ length: 500 }, (_, index) =>
    createHash('md5').update(String(index)).digest('hex'),
  );
  return Buffer.from(ids.map((id) => `${line(id)}\n`).join(''));
}

const time = '2026-11-22T11:00:00Z';
const pod = stringify([
  {
    metadata: {
      creationTimestamp: time,
      labels: { app: 'job' },
      name: 'job-NUMBER',
      namespace: 'kube-system',
    },
    spec: {
      containers: [
        {
          env: Array.from({ length: 150 }, (_, index) => ({ name: `SETTING_${index}`, value: 'some value' })),
          name: 'job',
        },
      ],
      nodeName: 'master-0',
    },
    status: {
      conditions: ['Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map((type) => ({
        lastTransitionTime: time,
        reason: 'PodCompleted',
        status: 'False',
        type,
      })),
      containerStatuses: [
        {
          name: 'job',
          restartCount: 0,
          state: { terminated: { exitCode: 0, finishedAt: time, reason: 'Completed' } },
        },
      ],
      phase: 'Succeeded',
    },
  },
]);

function podAt(index: number): Buffer {
  return Buffer.from(pod.replace('NUMBER', String(index).padStart(6, '0')));
}
