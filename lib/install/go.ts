import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory, exists } from '../files.ts';
import { mustRun, type RunOptions } from '../process.ts';
import { during, type Step, type TaskOptions } from '../progress.ts';
import { buildOnce, keyOf } from './cache.ts';
import { isDiskFull, requireSpace } from './disk.ts';
import { ensureGo, goEnvironment } from './go-toolchain.ts';

/** Commands of a Go module. */
export interface GoBuild {
  /** "Kubernetes v1.34.4". */
  what: string;
  /** Directory with the go.mod. */
  module: string;
  /** Import paths, or ./directories within the module. Each binary is named after the last path element. */
  packages: readonly string[];
  /** Go linker variables, "import/path.name" to value. */
  variables: Readonly<Record<string, string>>;
  tags?: readonly string[];
  /** The module that contains the commands, such as "k8s.io/kubernetes@v1.34.4". */
  mainModule?: string;
  /** Disk space needed for `mainModule` and its dependencies, if Go has not downloaded it yet. */
  moduleBytes?: number;
}

/** A build and its cache directory, which exists only once the build is complete. */
export interface CachedBuild extends GoBuild {
  dir: string;
  /** Typical duration on an idle machine. */
  usually: string;
}

interface GoCaches {
  GOCACHE: string;
  GOMODCACHE: string;
}

/** Measured on Kubernetes: 1947 packages fill 2.1 GB of build cache. */
const CACHE_BYTES_PER_PACKAGE = 1_200_000;
const BINARY_BYTES = 250_000_000;

/** Builds if necessary and returns the directory, which never contains a partial build. */
export async function ensureBuilt(build: CachedBuild, { progress, signal }: TaskOptions): Promise<string> {
  if (await exists(build.dir)) return build.dir;
  const { what, usually } = build;
  await ensureGo(build, { progress, signal });
  const work = (out: string) =>
    during(progress, `Building ${what}`, (step) => goBuild(build, out, step, signal), { usually });
  return buildOnce(build.dir, work, { what, progress, signal });
}

/** The cache key covers everything that affects the binaries: modules, flags and local sources. */
export async function cachedBuild(
  name: string,
  build: Omit<CachedBuild, 'dir'>,
  sources: readonly Uint8Array[] = [],
): Promise<CachedBuild> {
  const modules = await Promise.all(['go.mod', 'go.sum'].map((file) => readFile(join(build.module, file))));
  const key = keyOf(...modules, ...sources, ...build.packages, ...flagsOf(build));
  return { ...build, dir: join(cacheDirectory(), 'bin', `${name}-${key}`) };
}

/** The version of a dependency that the module in `directory` requires. */
export async function moduleVersion(directory: string, dependency: string): Promise<string> {
  return requiredVersion(await readFile(join(directory, 'go.mod'), 'utf8'), dependency);
}

/**
 * Builds the commands of `build` into `out` in a single call, so that linking and compiling overlap.
 * An interrupted build resumes from Go's build cache.
 */
async function goBuild(build: GoBuild, out: string, step: Step, signal?: AbortSignal): Promise<void> {
  await withCaches(build, signal, (caches, options) => compile(build, out, step, caches, options));
}

/** Downloads missing modules. This can run while another build uses the CPU. */
export async function fetchModules(build: GoBuild, step: Step, signal?: AbortSignal): Promise<void> {
  await withCaches(build, signal, async (caches, options) => {
    await requireSpaceForModules(build, caches);
    await packagesToCompile(build, step, options);
  });
}

async function withCaches(
  build: GoBuild,
  signal: AbortSignal | undefined,
  work: (caches: GoCaches, options: RunOptions) => Promise<void>,
): Promise<void> {
  const options = { cwd: build.module, env: goEnvironment(), signal };
  const caches = await goCaches(options);
  try {
    await work(caches, options);
  } catch (error) {
    if (isDiskFull(error)) throw new Error(diskFullMessage(build, caches), { cause: error });
    const why = networkErrorOf(error);
    throw why === undefined ? error : new Error(offlineMessage(build, why), { cause: error });
  }
}

async function compile(
  build: GoBuild,
  out: string,
  step: Step,
  caches: GoCaches,
  options: RunOptions,
): Promise<void> {
  const { what, packages } = build;
  await requireSpaceForModules(build, caches);
  const total = await packagesToCompile(build, step, options);
  await requireSpace(what, caches.GOCACHE, spaceFor(total, packages.length), 'GOCACHE');
  let compiled = 0;
  const count = (line: string) => {
    if (compiledPackage(line)) step.update(compileProgress(++compiled, total));
  };
  step.update(total === 0 ? 'linking' : compileProgress(0, total));
  await mkdir(out, { recursive: true });
  await mustRun(['go', 'build', '-v', ...flagsOf(build), '-o', `${out}/`, ...packages], {
    ...options,
    dieWithParent: true,
    onLine: count,
  });
}

/**
 * -buildvcs: this repository's commit is irrelevant to a binary that is built from other modules.
 * -l, -dwarf: without inlining and debug information, the build takes two thirds of the time, and the lab's CPU usage
 * does not increase.
 */
const COMPILE_FLAGS = ['-mod=readonly', '-buildvcs=false', '-trimpath', '-gcflags=all=-l -dwarf=false'];

/** The flags that determine a binary's content. */
export function buildFlags(variables: Readonly<Record<string, string>>): string[] {
  const set = Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`);
  return [...COMPILE_FLAGS, '-ldflags', ['-s', '-w', ...set].join(' ')];
}

function flagsOf(build: GoBuild): string[] {
  return [...buildFlags(build.variables), ...tagFlags(build)];
}

function tagFlags({ tags }: GoBuild): string[] {
  return tags ? [`-tags=${tags.join(',')}`] : [];
}

/** Returns "compiling package 812 of 1947", then "linking", which is slow and prints nothing. */
export function compileProgress(compiled: number, total: number): string {
  return compiled >= total ? 'linking' : `compiling package ${compiled + 1} of ${total}`;
}

/** `go build -v` prints each package that it compiles, among other messages ("go: downloading …"). */
export function compiledPackage(line: string): string | undefined {
  return /^[\w.~@+-]+(\/[\w.~@+-]+)*$/.test(line) ? line : undefined;
}

/** "go: downloading k8s.io/api v0.34.4" -> "k8s.io/api v0.34.4". */
export function downloadedModule(line: string): string | undefined {
  return /^go: downloading (\S+ \S+)$/.exec(line)?.[1];
}

/** Disk space needed to compile `packages` packages and link `commands` binaries. */
export function spaceFor(packages: number, commands: number): number {
  return packages * CACHE_BYTES_PER_PACKAGE + commands * BINARY_BYTES;
}

/**
 * Counts the packages missing from the build cache, which is accurate even after an interrupted build. Downloads
 * missing modules, because Go needs them for this.
 */
async function packagesToCompile(build: GoBuild, step: Step, options: RunOptions): Promise<number> {
  let modules = 0;
  const onLine = (line: string) => {
    const module = downloadedModule(line);
    if (module) step.update(`downloading Go module ${++modules}: ${module}`);
  };
  const template = '{{if .Stale}}{{.StaleReason}}{{"\\n"}}{{end}}';
  const list = [
    'go',
    'list',
    ...COMPILE_FLAGS,
    ...tagFlags(build),
    '-deps',
    '-f',
    template,
    ...build.packages,
  ];
  const { stdout } = await mustRun(list, { ...options, onLine });
  return stdout.split('\n').filter((reason) => reason !== '' && !reason.includes('available in build cache'))
    .length;
}

async function requireSpaceForModules(
  { what, mainModule, moduleBytes = 0 }: GoBuild,
  { GOMODCACHE }: GoCaches,
): Promise<void> {
  if (!mainModule || (await exists(join(GOMODCACHE, mainModule)))) return;
  await requireSpace(`the Go modules of ${what}`, GOMODCACHE, moduleBytes, 'GOMODCACHE');
}

async function goCaches(options: RunOptions): Promise<GoCaches> {
  const { stdout } = await mustRun(['go', 'env', '-json', 'GOCACHE', 'GOMODCACHE'], options);
  return JSON.parse(stdout) as GoCaches;
}

/** Extracts the network error from a failed module download: "lookup proxy.example: no such host". */
export function networkErrorOf(error: unknown): string | undefined {
  const message = error instanceof Error ? error.message : '';
  return /: ((?:dial tcp|proxyconnect|net\/http|context deadline)[^\n]*)/.exec(message)?.[1];
}

function offlineMessage({ what }: GoBuild, why: string): string {
  return (
    `Cannot download the Go modules for ${what}: ${why}. Check the network, and HTTPS_PROXY or GOPROXY if you use ` +
    'a proxy, then run the same command again to resume.'
  );
}

function diskFullMessage(build: GoBuild, { GOCACHE, GOMODCACHE }: GoCaches): string {
  return (
    `The disk filled up while building ${build.what}. ` +
    `Go's caches are in ${GOCACHE} and ${GOMODCACHE}, and build output is in ${cacheDirectory()}. ` +
    'Free some space there and run the same command again to resume.'
  );
}

/** The version of `module` that a go.mod requires, such as "v1.34.4". */
export function requiredVersion(goMod: string, module: string): string {
  for (const line of goMod.split('\n')) {
    const [name, version] = line
      .replace(/^require\s+/, '')
      .trim()
      .split(/\s+/);
    if (name === module && version?.startsWith('v')) return version;
  }
  throw new Error(`go.mod does not require ${module}`);
}
