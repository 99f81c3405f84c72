import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { diffLines } from 'diff';
import { partPath, stageFile } from '../../../lib/atomic-file.ts';
import { exists } from '../../../lib/files.ts';
import { mustRun } from '../../../lib/process.ts';
import { setupRefused } from '../error.ts';
import { readIfExists } from '../files/replace-file.ts';
import { type Step, upToDate, writeStep } from '../step.ts';

export interface HostFile {
  path: string;
  /** Default: 0644. */
  mode?: number;
  /** Default: whoever writes the file. */
  owner?: { user: string; group: string } | undefined;
}

const MARKER = '# Managed by `cpr install`, which reverts changes to this file.\n';

/** A file of deploy/, with each key of `replacements` replaced by its value. */
export async function deployFile(name: string, replacements: Record<string, string> = {}): Promise<string> {
  let text = await readFile(join(import.meta.dirname, '../../../deploy', name), 'utf8');
  for (const [from, to] of Object.entries(replacements)) text = text.replaceAll(from, () => to);
  return text;
}

/** Keeps a file equal to `text`. Refuses one that the installer did not write. */
export async function managedFile(file: HostFile, text: string): Promise<Step> {
  const wanted = text.replace(/^(#!.*\n)?/, `$&${MARKER}`);
  const current = await readManaged(file.path);
  if (current === wanted) return upToDate(file.path);
  const details = current === undefined ? [] : changedLines(current, wanted);
  return writeStep(file.path, current !== undefined, details, async () => {
    // The file may have appeared while the user was reading the plan.
    await readManaged(file.path);
    await writeHostFile(file, wanted);
  });
}

export async function readManaged(path: string): Promise<string | undefined> {
  const text = (await readIfExists(path))?.toString('utf8');
  if (text === undefined || text.includes(MARKER)) return text;
  throw setupRefused(
    `${path} was not created by \`cpr install\` and will not be overwritten.`,
    'An installation that was made by hand keeps working. To replace it, see `cpr explain replace-a-manual-installation`.',
  );
}

function changedLines(before: string, after: string): string[] {
  return diffLines(before, after)
    .filter(({ added, removed }) => added || removed)
    .flatMap(({ added, value }) =>
      value
        .trimEnd()
        .split('\n')
        .map((line) => `${added ? '+' : '-'} ${line}`),
    );
}

/** Creates a file if it is missing. The user manages the file afterward, so it is never overwritten. */
export async function initialFile(file: HostFile, text: string, details: string[] = []): Promise<Step> {
  if (await readIfExists(file.path)) return upToDate(file.path);
  return writeStep(file.path, false, details, async () => {
    if (!(await readIfExists(file.path))) await writeHostFile(file, text);
  });
}

/** Atomic, and independent of the umask. */
export async function writeHostFile({ path, mode = 0o644, owner }: HostFile, text: string): Promise<void> {
  await makePublicDirectory(dirname(path));
  await using staged = await stageFile(partPath(path), 0o600);
  await staged.handle.writeFile(text);
  if (owner) await staged.handle.chown(await idOf('passwd', owner.user), await idOf('group', owner.group));
  await staged.handle.chmod(mode);
  await staged.commit(path);
}

export async function makePublicDirectory(path: string): Promise<void> {
  if (!(await exists(path))) await mustRun(['install', '-d', '-m', '755', path]);
}

async function idOf(database: 'passwd' | 'group', name: string): Promise<number> {
  return Number((await mustRun(['getent', database, name])).stdout.split(':')[2]);
}
