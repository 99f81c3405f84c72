import { randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type ArchivedReport, archivePath } from '../../domain/run/archived-report.ts';
import { makeDirectory } from '../../lib/files.ts';

/** Writes the report as Markdown and JSON. Idempotent. Returns the paths relative to `directory`. */
export async function writeReport(directory: string, kept: ArchivedReport): Promise<string[]> {
  const path = archivePath(kept);
  const files = [
    [`${path}.md`, kept.report],
    [`${path}.json`, `${JSON.stringify(kept, undefined, 2)}\n`],
  ] as const;
  await makeDirectory(dirname(join(directory, path)));
  for (const [file, text] of files) await replaceFile(join(directory, file), text);
  return files.map(([file]) => file);
}

/** Replaces the file atomically. */
async function replaceFile(path: string, text: string): Promise<void> {
  const unfinished = `${path}.${randomBytes(4).toString('hex')}.part`;
  try {
    const file = await open(unfinished, 'wx', 0o640);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(unfinished, path);
  } finally {
    await rm(unfinished, { force: true });
  }
}
