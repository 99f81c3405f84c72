import { createHash } from 'node:crypto';
import { glob, mkdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { bundleWorkflowCode, DefaultLogger, type Logger } from '@temporalio/worker';
import { replaceFile } from '../lib/atomic-file.ts';
import { cacheDirectory, exists } from '../lib/files.ts';

const root = resolve(import.meta.dirname, '..');
/** Only an installed package has a prebuilt bundle here. */
const shipped = join(import.meta.dirname, 'workflows.js');

export interface WorkflowBundle {
  codePath: string;
}

/**
 * Bundles all workflows into one file for workers and replays. The bundle is built once per source revision (2.4 s) and
 * cached, which cuts worker startup from 5.8 s to 0.8 s. That matters after a `kill -9`.
 */
export async function workflowBundle(logger: Logger = new DefaultLogger('WARN')): Promise<WorkflowBundle> {
  if (await exists(shipped)) return { codePath: shipped };
  const directory = join(cacheDirectory(), 'bundles');
  const codePath = join(directory, `workflows-${await sourcesDigest()}.js`);
  if (await exists(codePath)) return { codePath };
  // The SDK's bundler copies deprecated constants of node:fs, and Node would print a warning that nobody can act on.
  const { noDeprecation = false } = process;
  process.noDeprecation = true;
  const { code } = await bundleWorkflowCode({
    workflowsPath: join(root, 'workflows', 'index.ts'),
    payloadConverterPath: join(root, 'workflows', 'payload-converter.ts'),
    workflowInterceptorModules: [join(root, 'workflows', 'temporal', 'timer-clock.ts')],
    logger,
    // Neither stack traces nor the code (see `workflowsHash`) may depend on the build directory.
    webpackConfigHook: ({ output, ...config }) => ({
      ...config,
      context: root,
      // Every run evaluates the bundle, and every workflow thread holds copies of it. These options halve its
      // evaluation time and its size.
      optimization: { ...config.optimization, concatenateModules: true, usedExports: true },
      devtool: 'inline-nosources-source-map',
      output: { ...output, devtoolModuleFilenameTemplate: '[resource-path]' },
    }),
  }).finally(() => (process.noDeprecation = noDeprecation));
  await mkdir(directory, { recursive: true });
  await replaceFile(codePath, code);
  return { codePath };
}

/** Hashes every input of the bundle. The lock file covers the SDK and all other packages. */
async function sourcesDigest(): Promise<string> {
  const sources: string[] = [];
  for await (const file of glob(['{workflows,domain}/**/*.ts', 'worker/bundle.ts'], { cwd: root }))
    sources.push(file);
  const hash = createHash('sha256');
  for (const file of [...sources.sort(), 'package-lock.json']) {
    const text = await readFile(join(root, file));
    hash.update(`${file}:${text.length}:`).update(text);
  }
  return hash.digest('hex').slice(0, 16);
}

if (import.meta.main) console.log((await workflowBundle()).codePath);
