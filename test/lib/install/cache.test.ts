import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { cacheDirectory } from '../../../lib/files.ts';
import { buildOnce, keyOf } from '../../../lib/install/cache.ts';
import { silentProgress } from '../../../lib/progress.ts';

const options = { what: 'a thing', progress: silentProgress() };
const dirs: string[] = [];
after(() => Promise.all(dirs.map((dir) => rm(dir, { recursive: true, force: true }))));

describe('a cached build', () => {
  it('is built by the first call and reused by the second', async () => {
    const target = join(await scratch(), 'v1', 'thing');
    let builds = 0;
    const build = (path: string) => {
      builds += 1;
      return writeFile(path, 'content');
    };
    assert.equal(await buildOnce(target, build, options), target);
    await buildOnce(target, build, options);
    assert.equal(builds, 1);
    assert.equal(await readFile(target, 'utf8'), 'content');
  });

  it('leaves no result and no partial files after a failure', async () => {
    const dir = await scratch();
    await assert.rejects(buildOnce(join(dir, 'thing'), failHalfWay, options), /compiler crashed/);
    assert.deepEqual(await readdir(dir), []);
  });

  it('removes the leftovers of an interrupted build first', async () => {
    const dir = await scratch();
    await mkdir(join(dir, 'thing.tmp-999999'));
    await writeFile(join(dir, 'thing.tmp-999999.work'), '');
    await writeFile(join(dir, 'thing-else.tmp-1'), '');
    await buildOnce(join(dir, 'thing'), (path) => writeFile(path, ''), options);
    assert.deepEqual((await readdir(dir)).sort(), ['thing', 'thing-else.tmp-1']);
  });

  it('runs only once for concurrent calls', async () => {
    const target = join(await scratch(), 'thing');
    let builds = 0;
    const build = (path: string) => {
      builds += 1;
      return writeFile(path, '');
    };
    await Promise.all([buildOnce(target, build, options), buildOnce(target, build, options)]);
    assert.equal(builds, 1);
  });

  it('reports the full disk and the required space instead of an error code', async () => {
    const target = join(await scratch(), 'thing');
    const tarError = new Error('tar exited with code 2\n    tar: x: Wrote only 4096 of 10240 bytes');
    for (const fault of [Object.assign(new Error('write failed'), { code: 'ENOSPC' }), tarError]) {
      await assert.rejects(
        buildOnce(target, () => Promise.reject(fault), { ...options, needs: 1000 }),
        /filled up .*a thing at \/.*1000 B.*XDG_CACHE_HOME/,
      );
    }
  });

  it('does not start if the directory is not writable, and suggests a fix', async () => {
    const file = join(await scratch(), 'file');
    await writeFile(file, '');
    await assert.rejects(buildOnce(join(file, 'dir', 'thing'), failHalfWay, options), {
      message: `Cannot write to ${file}/dir (ENOTDIR). Make it writable for this user, or set XDG_CACHE_HOME to a writable directory.`,
    });
  });

  it('does not start if there is not enough disk space', async () => {
    const target = join(await scratch(), 'thing');
    const needs = Number.MAX_SAFE_INTEGER;
    await assert.rejects(
      buildOnce(target, failHalfWay, { ...options, needs }),
      /^Error: Not enough disk space for a thing/,
    );
  });
});

describe('the cache', () => {
  it('is under XDG_CACHE_HOME if that is set', () => {
    assert.equal(cacheDirectory({ XDG_CACHE_HOME: '/big/disk' }), '/big/disk/control-plane-recovery');
  });

  it('has different keys for different parts with the same concatenation', () => {
    assert.notEqual(keyOf('ab', 'c'), keyOf('a', 'bc'));
    assert.match(keyOf('ab', 'c'), /^[0-9a-f]{8}$/);
  });
});

async function failHalfWay(path: string): Promise<void> {
  await mkdir(path);
  await writeFile(join(path, 'half'), '');
  throw new Error('compiler crashed');
}

async function scratch(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'cpr-cache-'));
  dirs.push(dir);
  return dir;
}
