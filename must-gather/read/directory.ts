import { statSync } from 'node:fs';
import { opendir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { createFileReader, type ReadHooks } from './entry.ts';
import type { ArchivedFile } from './formats/format.ts';

/** Lists files recursively. Links are not followed, because an extracted archive may link outside its directory. */
export async function* filesOfDirectory(root: string, watch: ReadHooks): AsyncGenerator<ArchivedFile> {
  const read = createFileReader(watch, 0);
  // No size is declared, because skipping a large file costs nothing here.
  for await (const file of filesBelow(root, watch))
    yield { name: relative(root, file), changedMs: changedMsOf(file), size: 0, content: () => read(file) };
}

/** Synchronous, which is several times faster for many small files. */
function changedMsOf(file: string): number {
  try {
    return statSync(file).mtimeMs;
  } catch {
    // A file that was just deleted is reported only if its content is needed.
    return 0;
  }
}

async function* filesBelow(directory: string, watch: ReadHooks): AsyncGenerator<string> {
  const below: string[] = [];
  try {
    for await (const entry of await opendir(directory)) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) below.push(path);
      else if (entry.isFile()) yield path;
    }
  } catch (error) {
    watch.damaged(`${directory}: ${(error as Error).message}`);
  }
  for (const path of below) yield* filesBelow(path, watch);
}
