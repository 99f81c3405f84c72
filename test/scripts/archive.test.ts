import assert from 'node:assert/strict';
import { globSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { mustRun, run } from '../../lib/process.ts';
import { loadableFiles, lockedPackages, productionDependencies } from '../../scripts/archive/dependencies.ts';
import { licenseSection } from '../../scripts/archive/licenses.ts';
import { platformNames, platforms } from '../../scripts/archive/programs.ts';
import { manifest, root } from '../../scripts/archive/project.ts';
import { filesIn, writeTarGz } from '../../scripts/archive/tar.ts';

function directoryWith(t: TestContext, files: Record<string, string>): string {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-archive-'));
  t.after(() => directory.remove());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory.path, name)), { recursive: true, mode: 0o700 });
    writeFileSync(join(directory.path, name), text, { mode: text.startsWith('#!') ? 0o700 : 0o600 });
  }
  return directory.path;
}

/** A project that depends on the package `a`, with version 1 of each package installed. */
function projectWith(t: TestContext, packages: Record<string, object>): string {
  const all = Object.entries(packages).map(([path, entry]) => [path, { version: '1', ...entry }] as const);
  const lock = { packages: { '': { dependencies: { a: '1' } }, ...Object.fromEntries(all) } };
  const manifests = all.map(([path]) => [
    `${path}/package.json`,
    JSON.stringify({ name: path, version: '1' }),
  ]);
  return directoryWith(t, { 'package-lock.json': JSON.stringify(lock), ...Object.fromEntries(manifests) });
}

test('dependencies are resolved as Node resolves them', async (t) => {
  const project = projectWith(t, {
    'node_modules/a': { dependencies: { '@s/b': '1' }, peerDependencies: { tool: '1', absent: '1' } },
    'node_modules/@s/b': {},
    'node_modules/a/node_modules/@s/b': { optionalDependencies: { c: '1' } },
    'node_modules/c': { peerDependencies: { a: '1' } },
    'node_modules/tool': { dev: true },
  });
  assert.deepEqual(
    (await productionDependencies(project)).flatMap(({ files }) => files.map(({ path }) => dirname(path))),
    ['node_modules/a', 'node_modules/a/node_modules/@s/b', 'node_modules/c'],
  );
});

test('the build stops at a package that is outdated, for one platform, or without a license', async (t) => {
  const read = (entry: object) => productionDependencies(projectWith(t, { 'node_modules/a': entry }));
  await assert.rejects(read({ version: '2' }), /npm ci/);
  await assert.rejects(read({ os: ['linux'] }), /one platform/);
  const [unlicensed] = await read({});
  assert.throws(() => licenseSection(unlicensed!), /no license file/);
});

test("only the SDK's workflow bundler refers to a package that the archive leaves out", async () => {
  const included = await productionDependencies();
  const locked = Object.entries(await lockedPackages()).filter(([path, { dev }]) => path !== '' && !dev);
  const leftOut = new Set(locked.map(([path]) => path.split('node_modules/').at(-1)));
  for (const each of included) leftOut.delete(each.manifest.name);
  const imports = /(?:require(?:\.resolve)?\(|import\(|from |import )['"]((?:@[\w.-]+\/)?[\w.-]+)/g;
  const referring = loadableFiles(included, platforms['linux-x64'].bridge)
    .map(({ path }) => path)
    .filter((path) => /\.[cm]?js$/.test(path))
    .filter((path) =>
      [...readFileSync(join(root, path), 'latin1').matchAll(imports)].some(([, name]) => leftOut.has(name)),
    );
  const sdk = 'node_modules/@temporalio/worker/lib/workflow';
  assert.deepEqual(referring.toSorted(), [`${sdk}/bundler.js`, `${sdk}/bundler/patch-module-cache.js`]);

  for (const { bridge } of Object.values(platforms))
    assert.deepEqual(
      loadableFiles(included, bridge).flatMap(({ path }) => (path.endsWith('.node') ? path : [])),
      [`node_modules/@temporalio/core-bridge/releases/${bridge}/index.node`],
    );
});

test("the files belong to root and are public, and the bytes do not depend on the build's machine", async (t) => {
  const write = async () => {
    const directory = directoryWith(t, { 'bin/cpr': '#!/bin/sh', README: 'text' });
    const file = join(directory, 'out.tar.gz');
    await writeTarGz(file, 'top', filesIn(directory, ''));
    return file;
  };
  const file = await write();
  const { stdout } = await mustRun(['tar', '--numeric-owner', '-tvzf', file]);
  assert.deepEqual(
    stdout
      .replaceAll(/ +\d+ 1985-\S+ \S+/g, '')
      .trim()
      .split('\n'),
    [
      'drwxr-xr-x 0/0 top/',
      '-rw-r--r-- 0/0 top/README',
      'drwxr-xr-x 0/0 top/bin/',
      '-rwxr-xr-x 0/0 top/bin/cpr',
    ],
  );
  assert.deepEqual(readFileSync(await write()), readFileSync(file));
});

test('a file that disappears during the build is an error', async (t) => {
  const directory = directoryWith(t, {});
  const entries = [{ path: 'gone', from: join(directory, 'gone') }];
  await assert.rejects(writeTarGz(join(directory, 'out.tar.gz'), 'top', entries), { code: 'ENOENT' });
});

test('an unknown platform is a usage error', async () => {
  assert.equal(
    (await run([process.execPath, 'scripts/archive.ts', '--platform=win32-x64'], { cwd: root })).code,
    2,
  );
});

test('the manual names the archive of this version', async () => {
  const pages = globSync(['README.md', '{docs,deploy}/**/*.md'], { cwd: root });
  const named = pages.flatMap(
    (page) => readFileSync(join(root, page), 'utf8').match(/(?<=\bcpr-)[\d.]+(?=-linux)/g) ?? [],
  );
  assert.deepEqual([...new Set(named)], [(await manifest()).version]);
});

test('a release waits until the archive of each platform has run there', () => {
  const { archive, draft } = parse(readFileSync(join(root, '.github/workflows/release.yaml'), 'utf8')).jobs;
  const tested: { platform: string }[] = archive.strategy.matrix.include;
  assert.deepEqual([tested.map(({ platform }) => platform), draft.needs], [platformNames, 'archive']);
});
