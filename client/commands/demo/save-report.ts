import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../../lib/files.ts';

export async function saveReport(report: string, at: Date): Promise<string> {
  const directory = join(cacheDirectory(), 'demo');
  const path = join(directory, `incident-${at.toISOString().slice(0, 19).replaceAll(':', '')}Z.md`);
  await mkdir(directory, { recursive: true });
  await writeFile(path, report);
  return path;
}
