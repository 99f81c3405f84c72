import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import {
  type GatheredObservation,
  observationFile,
} from '../../../../client/must-gather/gathered-observation.ts';
import { type MustGatherResult, readMustGather } from '../../../../client/must-gather/read-must-gather.ts';
import { filesOf } from '../../../../client/must-gather/write/write.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { healthyCluster } from '../../../support/etcd/observations.ts';
import { healthyObservation } from '../../../support/observations.ts';

export type Files = [path: string, text: string | Buffer][];

export function healthyGathering(): GatheredObservation {
  const observation = healthyObservation();
  return { observation, open: known({ runs: [], leaseWatched: false }, 'Temporal'), etcd: healthyCluster() };
}

/** The files as another tool would write them, without cpr's observation file. */
export function standardFiles(seen = healthyGathering()): Files {
  return filesOf(seen).filter(([path]) => path !== observationFile);
}

export function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'must-gather-test-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

export function inDirectory(t: TestContext, files: Files): string {
  const directory = temporaryDirectory(t);
  for (const [path, text] of files) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  return directory;
}

export async function tarOf(files: Files, mtime = new Date()): Promise<Buffer> {
  const archive = pack();
  for (const [name, text] of files) archive.entry({ name, mtime }, text);
  archive.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of archive) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

export async function inArchive(t: TestContext, files: Files): Promise<string> {
  return fileOf(t, gzipSync(await tarOf(files)));
}

export function fileOf(t: TestContext, bytes: Buffer, name = 'must-gather.tar.gz'): string {
  const path = join(temporaryDirectory(t), name);
  writeFileSync(path, bytes);
  return path;
}

export function readGathered(path: string, signal = new AbortController().signal): Promise<MustGatherResult> {
  return readMustGather(path, { signal, progress: () => {} });
}

/** One line per master and one for etcd: enough to check that the must-gather was parsed. */
export function summaryOf({ observation, etcd }: MustGatherResult): string[] {
  return [
    ...observation.masters.map(({ name, node, member }) => {
      const ready = node.known ? node.value.ready : 'unknown';
      const id = member?.self.known ? member.self.value.memberId : 'unknown';
      return `${name}: Ready ${ready}, member ${id}`;
    }),
    `etcd operator: ${etcd ? 'known' : 'unknown'}`,
  ];
}
