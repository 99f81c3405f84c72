import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Manifest, manifest, root } from './project.ts';
import { type Entry, filesIn } from './tar.ts';

/** An entry of package-lock.json. */
export interface Locked {
  version: string;
  integrity?: string;
  dev?: boolean;
  os?: string | string[];
  cpu?: string | string[];
  dependencies?: object;
  peerDependencies?: object;
  optionalDependencies?: object;
}

export interface Dependency {
  /** "node_modules/yaml". */
  path: string;
  manifest: Manifest;
  /** All of its files, including those that the archive leaves out. */
  files: Entry[];
}

/**
 * The declared dependencies that the archive does without. Temporal's SDK loads these only to bundle workflows, and the
 * archive has a finished bundle. A test checks that no other code refers to a package that is left out.
 */
const NOT_NEEDED: Readonly<Record<string, readonly string[]>> = {
  'node_modules/@temporalio/worker': [
    '@swc/core',
    'memfs',
    'source-map-loader',
    'swc-loader',
    'unionfs',
    'webpack',
  ],
};

/** Source maps, types, and code for other compilers and runtimes. Node refuses TypeScript under node_modules. */
const NEVER_LOADED = /\.(map|[cm]?ts|rs|bare)$/;

/** Temporal's SDK has a native library for each platform. */
const BRIDGE = /\/@temporalio\/core-bridge\/releases\/([^/]+)\//;

export async function lockedPackages(project = root): Promise<Record<string, Locked>> {
  const lock = await readFile(join(project, 'package-lock.json'), 'utf8');
  return (JSON.parse(lock) as { packages: Record<string, Locked> }).packages;
}

/**
 * The project's dependencies and theirs, as whole packages from the checkout's node_modules. The build does not trace
 * imports, because that would miss files that are loaded by a computed name, and only on a rare path.
 */
export async function productionDependencies(project = root): Promise<Dependency[]> {
  const locked = await lockedPackages(project);
  const read = async (path: string) => {
    const { version } = locked[path]!;
    const installed = await manifest(join(project, path)).catch(() => undefined);
    if (installed?.version !== version)
      throw new Error(`${path} is not installed in version ${version}. Run \`npm ci --ignore-scripts\`.`);
    return { path, manifest: installed, files: filesIn(join(project, path), path) };
  };
  return Promise.all(neededPackages(locked).map(read));
}

function neededPackages(locked: Record<string, Locked>): string[] {
  const needed = new Set(['']);
  for (const path of needed) {
    const { dependencies, peerDependencies, optionalDependencies, os, cpu } = locked[path]!;
    // The checkout has the variant for the machine of the build, which may not be the platform of the archive.
    if (os ?? cpu)
      throw new Error(`${path} is for one platform. Teach ${import.meta.filename} to choose it.`);
    // The project's optional dependencies are Node, which the archive has in libexec/.
    const optional = path === '' ? {} : optionalDependencies;
    for (const name of Object.keys({ ...dependencies, ...peerDependencies, ...optional })) {
      const found = NOT_NEEDED[path]?.includes(name) ? undefined : lookUp(locked, path, name);
      // npm installs an optional peer only for another package, which may be a development tool.
      if (found !== undefined && !locked[found]!.dev) needed.add(found);
    }
  }
  needed.delete('');
  return [...needed].toSorted();
}

/** Searches as Node does: in the package's own node_modules, and then in each one above it. */
function lookUp(locked: Record<string, Locked>, from: string, name: string): string | undefined {
  const path = join(from, 'node_modules', name);
  if (path in locked) return path;
  return from === ''
    ? undefined
    : lookUp(locked, from.replace(/\/?node_modules\/(@[^/]+\/)?[^/]+$/, ''), name);
}

/** Leaves out only what Node cannot load on the platform whose library is `bridge`. */
export function loadableFiles(dependencies: readonly Dependency[], bridge: string): Entry[] {
  const kept = dependencies
    .flatMap(({ files }) => files)
    .filter(({ path }) => !NEVER_LOADED.test(path) && (BRIDGE.exec(path)?.[1] ?? bridge) === bridge);
  if (!kept.some(({ path }) => BRIDGE.test(path)))
    throw new Error(`Temporal's SDK has no library for ${bridge}.`);
  return kept;
}
