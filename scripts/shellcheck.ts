import { mkdir, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { sources } from '../activities/node-scripts/released.ts';
import { codeOf, filesOf, type NodeScriptName, nodeScripts } from '../activities/node-scripts/scripts.ts';
import { ensureCommands } from '../lab/host/requirements.ts';
import { cacheDirectory, exists } from '../lib/files.ts';
import { forEachConcurrently } from '../lib/for-each-concurrently.ts';
import { keyOf } from '../lib/install/cache.ts';
import { mustRun, run } from '../lib/process.ts';
import { terminalProgress } from '../lib/progress.ts';

/** Runs shfmt on each shell file, and ShellCheck on each script as it is sent. That is slow, so clean results are cached. */

const EXCLUDED = [
  // Unused variables and functions: no script uses all of a library.
  'SC2034,SC2317,SC2329',
  // Programs for jq, awk and other shells are in single quotes on purpose.
  'SC2016',
].join();
const SHELLCHECK = ['shellcheck', '--norc', '--shell=bash', '--format=gcc', `--exclude=${EXCLUDED}`, '-'];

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

const problems = new Set<string>();
const SHFMT = ['shfmt', '-ln', 'bash', '-i', '4'];
const files = [...sources.keys()].map((file) => join('activities/node-scripts', file));
const format = await run([...SHFMT, '-d', ...files], { cwd: join(import.meta.dirname, '..') });
if (format.code !== 0) problems.add(`${format.stdout}${format.stderr}Remedy: ${SHFMT.join(' ')} -w FILE`);
await forEachConcurrently(nodeScripts, availableParallelism(), async (name) => {
  const passed = join(cache, `${name}-${keyOf(version, ...SHELLCHECK, codeOf(name))}`);
  if (await exists(passed)) return;
  const { code, stdout, stderr } = await run(SHELLCHECK, { input: codeOf(name) });
  if (code === 0) await writeFile(passed, '');
  else for (const line of (stdout + stderr).trim().split('\n')) problems.add(locate(name, line));
});
for (const problem of [...problems].toSorted()) console.error(problem);
process.exitCode = problems.size > 0 ? 1 : 0;

/** Maps a line in the assembled script to its source file and line. */
function locate(name: NodeScriptName, problem: string): string {
  const [, position, message] = /^-:(\d+):(.*)/.exec(problem) ?? [];
  let line = Number(position);
  for (const file of filesOf(name)) {
    const path = join('activities/node-scripts', file);
    const length = sources.get(file)!.split('\n').length - 1;
    if (line <= length) return `${path}:${line}:${message}`;
    line -= length;
  }
  return `${name}: ${problem}`;
}
