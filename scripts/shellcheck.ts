import { glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { filesOf, librariesOf, readScript, sources } from '../activities/shell/scripts.ts';
import { platformNames } from '../domain/platform/platform.ts';
import { nodeScripts } from '../domain/run/node-scripts.ts';
import { ensureCommands } from '../lab/host/requirements.ts';
import { cacheDirectory, exists } from '../lib/files.ts';
import { forEachConcurrently } from '../lib/for-each-concurrently.ts';
import { keyOf } from '../lib/install/cache.ts';
import { mustRun, run } from '../lib/process.ts';
import { terminalProgress } from '../lib/progress.ts';

/**
 * Runs shfmt on each file of the node scripts, and ShellCheck on each of them with its libraries. That is slow, so clean
 * results are cached. ShellCheck also reads every other shell file in the repository.
 */

const EXCLUDED = [
  // Unused variables and functions: no script uses all of a library.
  'SC2034,SC2317,SC2329',
  // Guesses at misspelled globals, which style.test.ts checks exactly.
  'SC2153',
  // Programs for jq, awk and other shells are in single quotes on purpose.
  'SC2016',
].join();
const SHELLCHECK = ['shellcheck', '--norc', '--shell=bash', '--format=gcc', `--exclude=${EXCLUDED}`, '-'];
/** SC1091 is about included files, which exist only where these scripts run. */
const OTHER_SHELLCHECK = ['shellcheck', '--norc', '--format=gcc', '--exclude=SC2016,SC1091'];

await ensureCommands(
  [
    { command: 'shellcheck', package: 'shellcheck', why: 'to lint the node scripts' },
    { command: 'shfmt', package: 'shfmt', why: 'to check their format' },
  ],
  terminalProgress(),
);
const { stdout: version } = await mustRun(['shellcheck', '--version']);
const cache = join(cacheDirectory(), 'shellcheck');
await mkdir(cache, { recursive: true });

const root = join(import.meta.dirname, '..');
const problems = new Set<string>();
const SHFMT = ['shfmt', '-ln', 'bash', '-i', '4'];
const paths = [...sources.keys()].map((file) => join('activities', file));
const format = await run([...SHFMT, '-d', ...paths], { cwd: root });
if (format.code !== 0) problems.add(`${format.stdout}${format.stderr}Remedy: ${SHFMT.join(' ')} -w FILE`);

// The platform functions are most of a short script, so only the first script is checked with them.
const platformFiles = new Set(['shell/lib/platform/platform.sh', ...platformNames.flatMap(librariesOf)]);
const scripts = nodeScripts.map((name, index) =>
  filesOf(name).filter((file) => index === 0 || !platformFiles.has(file)),
);
await forEachConcurrently(scripts, availableParallelism(), async (files) => {
  const input = files.map(readScript).join('');
  const passed = join(cache, `${basename(files.at(-1)!)}-${keyOf(version, ...SHELLCHECK, input)}`);
  if (await exists(passed)) return;
  const { code, stdout, stderr } = await run(SHELLCHECK, { input });
  if (code === 0) await writeFile(passed, '');
  else for (const line of (stdout + stderr).trim().split('\n')) problems.add(locate(files, line));
});
for (const [path, text] of await otherShellFiles()) {
  // A file without a first line that names its shell is passed to one by another program.
  const shell = text.startsWith('#!') ? [] : ['--shell=bash'];
  const { code, stdout, stderr } = await run([...OTHER_SHELLCHECK, ...shell, path], { cwd: root });
  if (code !== 0) problems.add(`${stdout}${stderr}`.trim());
}

for (const problem of [...problems].toSorted()) console.error(problem);
process.exitCode = problems.size > 0 ? 1 : 0;

/** Maps a line in the assembled script to its source file and line. */
function locate(files: string[], problem: string): string {
  const [, position, message] = /^-:(\d+):(.*)/.exec(problem) ?? [];
  let line = Number(position);
  for (const file of files) {
    const path = join('activities', file);
    const length = readScript(file).split('\n').length - 1;
    if (line <= length) return `${path}:${line}:${message}`;
    line -= length;
  }
  return `${files.at(-1)}: ${problem}`;
}

/** A program without an extension is recognized by its first line. */
async function otherShellFiles(): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const folders = '{.ci,activities,bin,client,deploy,domain,examples,lab,scripts,test,worker}';
  for await (const entry of glob(`${folders}/**/{*.sh,!(*.*)}`, { cwd: root, withFileTypes: true })) {
    const path = relative(root, resolve(root, entry.parentPath, entry.name));
    if (!entry.isFile() || paths.includes(path)) continue;
    const text = await readFile(join(root, path), 'utf8');
    if (path.endsWith('.sh') || /^#!.*\b(ba)?sh\n/.test(text)) found.set(path, text);
  }
  return found;
}
