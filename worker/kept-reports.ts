import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type KeptReport, safeName, shortRunId } from '../domain/run/kept-report.ts';

const readAtMost = 20;

/** Lists a cluster's archived reports, newest first. `run` filters by run ID prefix. */
export async function keptReports(
  directory: string,
  cluster: string,
  run = '',
): Promise<(KeptReport & { path: string })[]> {
  const place = join(directory, safeName(cluster));
  const names = await readdir(place).catch(() => []);
  const wanted = names.filter((name) => name.endsWith('.json') && name.includes(`-${shortRunId(run)}`));
  const newest = wanted.toSorted().reverse().slice(0, readAtMost);
  const read = await Promise.all(newest.map((name) => readKept(join(place, name))));
  return read.filter((kept) => kept !== undefined).filter(({ runId }) => runId.startsWith(run));
}

/** Returns undefined if the file is not a report; the directory may contain anything. */
async function readKept(path: string): Promise<(KeptReport & { path: string }) | undefined> {
  try {
    const kept = JSON.parse(await readFile(path, 'utf8')) as Partial<KeptReport>;
    const texts = [kept.cluster, kept.runId, kept.report, kept.state?.startedAt, kept.outcome?.status];
    return texts.every((text) => typeof text === 'string') ? { ...(kept as KeptReport), path } : undefined;
  } catch {
    return undefined;
  }
}
