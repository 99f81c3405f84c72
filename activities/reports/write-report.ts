import { dirname, join } from 'node:path';
import { type ArchivedReport, archivePath } from '../../domain/run/archived-report.ts';
import { replaceFile } from '../../lib/atomic-file.ts';
import { makeDirectory } from '../../lib/files.ts';

/** Writes the report as Markdown and JSON. Idempotent. Returns the paths relative to `directory`. */
export async function writeReport(directory: string, kept: ArchivedReport): Promise<string[]> {
  const path = archivePath(kept);
  const files = [
    [`${path}.md`, kept.report],
    [`${path}.json`, `${JSON.stringify(kept, undefined, 2)}\n`],
  ] as const;
  await makeDirectory(dirname(join(directory, path)));
  for (const [file, text] of files) await replaceFile(join(directory, file), text, { mode: 0o640 });
  return files.map(([file]) => file);
}
