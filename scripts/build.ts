import { cp, glob, mkdir, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../lib/process.ts';
import { workflowBundle } from '../worker/bundle.ts';

/**
 * Builds `dist/` for the installed package, because Node does not run TypeScript under node_modules. The output mirrors
 * the source tree, so that the code finds the files next to it.
 */
const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');
/** The folders with files that the code reads or runs. */
const assetFolders = [
  'activities',
  'client/page/assets',
  'deploy',
  'domain/runbooks',
  'lab',
  'worker/local-server',
];

await rm(dist, { recursive: true, force: true });
// The second pass writes the types of the public API, which keep their comments.
for (const project of ['tsconfig.build.json', 'sdk/tsconfig.build.json']) await tsc('-p', project);
await removeInternalTypes();
for (const folder of assetFolders) {
  await cp(join(root, folder), join(dist, folder), { recursive: true, filter: isAsset });
}
const { codePath } = await workflowBundle();
await cp(codePath, join(dist, 'worker', 'workflows.js'));
await replaceNpmLink();

async function tsc(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await run([join(root, 'node_modules/.bin/tsc'), ...args], { cwd: root });
  if (code !== 0) throw new Error(`Building dist/ failed. Compiler output:\n${stdout}${stderr}`);
  return stdout;
}

/** The compiler writes the types of everything that the API's code imports, of which its own types need few. */
async function removeInternalTypes(): Promise<void> {
  const api = await Array.fromAsync(glob('dist/sdk/*.d.ts', { cwd: root }));
  const listed = await tsc('--ignoreConfig', '--listFilesOnly', '--module', 'nodenext', ...api);
  const needed = new Set(listed.split('\n'));
  if (!api.every((file) => needed.has(join(root, file))))
    throw new Error(`Unexpected list of types:\n${listed}`);
  for await (const file of glob('**/*.d.ts', { cwd: dist }))
    if (!needed.has(join(dist, file))) await rm(join(dist, file));
}

function isAsset(file: string): boolean {
  return !file.endsWith('.ts');
}

/**
 * `npm install -g git+…` runs a second global install in its clone, which creates a link to the clone where npm is
 * about to unpack the package (npm/cli#6984). This replaces the link with an empty folder. Nothing else is unpacked
 * yet, because npm handles packages with bundled dependencies first.
 */
async function replaceNpmLink(): Promise<void> {
  const { npm_config_global: isGlobal, npm_config_global_prefix: prefix } = process.env;
  if (isGlobal !== 'true' || !prefix) return;
  const folder = join(prefix, 'lib', 'node_modules', 'control-plane-recovery');
  const target = await realpath(folder).catch(() => undefined);
  if (target !== (await realpath(root)) || !target.includes('_cacache')) return;
  await rm(folder);
  await mkdir(folder);
}
