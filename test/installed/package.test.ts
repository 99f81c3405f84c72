import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { readRelease, releaseNames } from '../../activities/shell/released.ts';
import type * as NodeScripts from '../../activities/shell/scripts.ts';
import type { NodeScriptName } from '../../domain/run/node-scripts.ts';
import { mustRun, run } from '../../lib/process.ts';
import { sharedPackage } from './support/archive.ts';
import { installed, type Installed, root } from './support/install.ts';

const place = await mkdtemp(join(tmpdir(), 'cpr package '));
// Starts now, so that it overlaps with the build of the archive. `before` reports a failure.
const installing = sharedPackage().then((file) => installed(file, join(place, 'prefix')));
installing.catch(() => {});

describe('the package, installed outside any checkout', () => {
  let files: string[];
  let product: Installed;

  before(async () => {
    product = await installing;
    files = (await mustRun(['tar', 'tzf', await sharedPackage()])).stdout.trim().split('\n');
  });
  after(() => rm(place, { recursive: true, force: true }));

  it('contains the program and the documentation, but no tests or TypeScript sources', () => {
    for (const wanted of [
      'bin/cpr',
      'dist/client/main.js',
      'dist/worker/workflows.js',
      'dist/activities/shell/lib/prelude.sh',
      'dist/deploy/rbac/00-identity.yaml',
      'dist/lab/binaries/kubernetes/go.mod',
      'dist/worker/local-server/while-starter-lives.sh',
      'dist/worker/local-server/go/go.mod',
      'docs/refusals.md',
    ]) {
      assert.ok(files.includes(`package/${wanted}`), `${wanted} is missing`);
    }
    assert.deepEqual(
      files.filter((name) =>
        /^package\/(?!node_modules|examples).*(?<!\.d)\.ts$|^package\/(dist\/)?(test|scripts)\//.test(name),
      ),
      [],
    );
  });

  it('has every released node script', async () => {
    const scripts = join(product.folder, 'dist/activities/shell/scripts.js');
    const { codeWithHash } = (await import(scripts)) as typeof NodeScripts;
    for (const [name, { sha256 }] of releaseNames().flatMap((release) =>
      Object.entries(readRelease(release).scripts),
    ))
      assert.ok(codeWithHash(name as NodeScriptName, sha256), `${name} with hash ${sha256}`);
  });

  it('shows its version and its help', async () => {
    const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
    assert.equal((await product.cpr(['--version'])).stdout.trim(), version);
    const { code, stdout } = await product.cpr(['--help']);
    assert.equal(code, 0);
    assert.match(stdout, /cpr explain commands/);
  });

  it('shows the help of a command that loads the worker', async () => {
    const { code, stdout } = await product.cpr(['worker', '--help']);
    assert.equal(code, 0);
    assert.match(stdout, /--metrics/);
  });

  it('reports a configuration error with a next step', async () => {
    const { code, stderr } = await product.cpr(['diagnose', 'nowhere'], { CPR_CONFIG: '/nowhere.yaml' });
    assert.equal(code, 2);
    assert.match(stderr, /\/nowhere\.yaml/);
    assert.match(stderr, /cpr explain configuration/);
  });

  it('contains the pages that its errors refer to', async () => {
    for (const page of ['configuration', 'SignerDown', 'rbac']) {
      const { code, stderr } = await product.cpr(['explain', page]);
      assert.equal(code, 0, stderr);
    }
  });

  it('reports an unwritable directory, and what to do', async () => {
    const env = { XDG_CACHE_HOME: join(product.folder, 'package.json') };
    const { code, stderr } = await product.cpr(['demo', '--simulated'], env);
    assert.equal(code, 1);
    assert.match(stderr, /Cannot write to\s.*\s\(ENOTDIR\).*\sXDG_CACHE_HOME/s);
  });

  it('starts through a symlink', async () => {
    const link = join(place, 'linked');
    await symlink('prefix/bin/cpr', link);
    assert.equal((await run([link, '--version'])).code, 0);
  });

  describe('without its bundled Node.js', () => {
    let old: string;

    before(async () => {
      await rm(join(product.folder, 'node_modules/.bin/node'));
      old = join(place, 'old');
      await mkdir(old);
      await writeFile(join(old, 'node'), '#!/bin/sh\necho v24.21.0\n', { mode: 0o755 });
    });

    it('uses the system Node.js if it is new enough', async () => {
      const { code } = await product.cpr(['--version'], { PATH: `${dirname(process.execPath)}:/bin` });
      assert.equal(code, 0);
    });

    it('reports the required version, and how to get it', async () => {
      const { code, stderr } = await product.cpr(['--version'], { PATH: `${old}:/bin` });
      assert.equal(code, 1);
      assert.match(stderr, /needs Node 26 or newer.*optional/);
    });

    it('finds a Node.js that npm hoisted to the top of a project', async () => {
      const shared = join(dirname(product.folder), '.bin');
      await mkdir(shared);
      await symlink(process.execPath, join(shared, 'node'));
      assert.equal((await product.cpr(['--version'], { PATH: `${old}:/bin` })).code, 0);
    });
  });
});
