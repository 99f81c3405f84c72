import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WorkflowBundle } from './bundle.ts';

/** A package contains compiled code in dist/; a checkout runs the sources. */
const isPackage = import.meta.filename.endsWith('.js');
export const root = join(import.meta.dirname, isPackage ? '../..' : '..');

export function version(): string {
  const { version: current } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    version: string;
  };
  return current;
}

/** `0.3.0+3f9a0b12`, where the suffix hashes the workflow code. Equal versions can continue each other's runs. */
export function workerVersion(bundle: WorkflowBundle): string {
  return `${version()}+${workflowsHash(bundle)}`;
}

export function workflowsHash({ codePath }: WorkflowBundle): string {
  const bundle = readFileSync(codePath, 'utf8');
  // Exclude the trailing source map, which contains the build directory.
  const code = bundle.slice(0, bundle.lastIndexOf('//# sourceMappingURL='));
  return createHash('sha256').update(code).digest('hex').slice(0, 8);
}
