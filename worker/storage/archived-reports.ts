import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ArchivedReport, safeName, shortRunId } from '../../domain/run/outcome/archived-report.ts';

const maxReports = 20;

/** Lists a cluster's archived reports, newest first. `run` filters by run ID prefix. */
export async function listArchivedReports(
  directory: string,
  cluster: string,
  run = '',
): Promise<(ArchivedReport & { path: string })[]> {
  const clusterDirectory = join(directory, safeName(cluster));
  const names = await readdir(clusterDirectory).catch(() => []);
  const wanted = names.filter((name) => name.endsWith('.json') && name.includes(`-${shortRunId(run)}`));
  const newest = wanted.toSorted().reverse().slice(0, maxReports);
  const read = await Promise.all(newest.map((name) => readArchivedReport(join(clusterDirectory, name))));
  return read.filter((kept) => kept !== undefined).filter(({ runId }) => runId.startsWith(run));
}

/** Returns undefined if the file is not a report; the directory may contain anything. */
async function readArchivedReport(path: string): Promise<(ArchivedReport & { path: string }) | undefined> {
  try {
    const kept = JSON.parse(await readFile(path, 'utf8')) as Partial<ArchivedReport>;
    const texts = [kept.cluster, kept.runId, kept.report, kept.state?.startedAt, kept.outcome?.status];
    return texts.every((text) => typeof text === 'string')
      ? { ...(kept as ArchivedReport), path }
      : undefined;
  } catch {
    return undefined;
  }
}
