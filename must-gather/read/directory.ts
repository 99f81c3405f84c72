import { opendir, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { createFileReader, type Entry, type ReadHooks, untilDamaged } from './entry.ts';

/** Lists files recursively. Links are not followed, because an extracted archive may link outside its directory. */
export async function* entriesOfDirectory(root: string, watch: ReadHooks): AsyncGenerator<Entry> {
  const read = createFileReader(watch, 0);
  for await (const file of filesBelow(root, watch)) {
    watch.signal.throwIfAborted();
    const path = relative(root, file);
    // A file that was just deleted is reported only if its content is needed.
    const changedMs = (await stat(file).catch(() => undefined))?.mtimeMs ?? 0;
    yield { path, changedMs, content: () => untilDamaged(read(file), path, watch) };
  }
  watch.signal.throwIfAborted();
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
