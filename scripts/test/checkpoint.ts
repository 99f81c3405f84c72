import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../lib/atomic-file.ts';
import { keyOf } from '../../lib/install/cache.ts';
import { run } from '../../lib/process.ts';
import type { Progress } from '../../lib/progress.ts';
import type { Result } from './result.ts';

/** The results of the files that have passed, so that an interrupted or failed run does not repeat them. */
export interface Checkpoint {
  get(file: string): Result | undefined;
  save(file: string, result: Result): Promise<void>;
  clear(): Promise<void>;
}

interface Saved {
  sources: string;
  passed: Record<string, Result>;
}

export const noCheckpoint: Checkpoint = { get: () => undefined, save: async () => {}, clear: async () => {} };

/** Each selection of tests has its own checkpoint, which is valid only until a file in the checkout changes. */
export async function openCheckpoint(
  root: string,
  selection: object,
  progress: Progress,
): Promise<Checkpoint> {
  const sources = await hashSources(root);
  if (sources === undefined) {
    progress.say('This run cannot be resumed, because Git cannot list the source files.');
    return noCheckpoint;
  }
  const directory = join(root, 'out/checkpoints');
  const path = join(directory, `${keyOf(JSON.stringify(selection))}.json`);
  const saved = await readSaved(path);
  if (saved && saved.sources !== sources)
    progress.say('The sources have changed since the last run: starting over.');
  const passed = new Map(Object.entries(saved?.sources === sources ? saved.passed : {}));
  return {
    get: (file) => passed.get(file),
    async save(file, result) {
      // After an edit during the run, it is unknown which sources were tested.
      if (result.failed.length > 0 || (await hashSources(root)) !== sources) return;
      passed.set(file, result);
      await mkdir(directory, { recursive: true });
      await replaceFile(
        path,
        JSON.stringify({ sources, passed: Object.fromEntries(passed) } satisfies Saved),
      );
    },
    clear() {
      passed.clear();
      return rm(path, { force: true });
    },
  };
}

/** Without a readable checkpoint, every file runs. */
function readSaved(path: string): Promise<Saved | undefined> {
  return readFile(path, 'utf8')
    .then((text) => JSON.parse(text) as Saved)
    .catch(() => undefined);
}

async function hashSources(root: string): Promise<string | undefined> {
  const list = ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const listing = await run(list, { cwd: root }).catch(() => undefined);
  if (listing?.code !== 0 || listing.stdout === '') return undefined;
  const hash = createHash('sha256');
  for (const file of listing.stdout.split('\0').toSorted()) {
    // Git also lists deleted files, links to directories and nested repositories.
    if (!statSync(join(root, file), { throwIfNoEntry: false })?.isFile()) continue;
    const content = await readFile(join(root, file));
    hash.update(`${file}:${content.length}:`).update(content);
  }
  return hash.digest('hex');
}
