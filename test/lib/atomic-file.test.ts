import assert from 'node:assert/strict';
import {
  mkdir,
  mkdtempDisposable,
  readdir,
  readFile,
  stat,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { replaceFile } from '../../lib/atomic-file.ts';
import { claimFile } from '../../lib/locks.ts';

const scratch = () => mkdtempDisposable(join(tmpdir(), 'cpr-atomic-'));

test('replaceFile sets the mode and does not write through a symbolic link', async () => {
  await using directory = await scratch();
  const [link, other] = [join(directory.path, 'link'), join(directory.path, 'other')];
  await writeFile(other, 'old');
  await symlink(other, link);
  await replaceFile(link, 'new', { mode: 0o600 });
  assert.deepEqual([await readFile(link, 'utf8'), await readFile(other, 'utf8')], ['new', 'old']);
  assert.equal((await stat(link)).mode & 0o777, 0o600);
});

test('a failed replacement leaves no temporary file', async () => {
  await using directory = await scratch();
  await mkdir(join(directory.path, 'target'));
  await assert.rejects(replaceFile(join(directory.path, 'target'), 'new'), { code: 'EISDIR' });
  assert.deepEqual(await readdir(directory.path), ['target']);
});

test("a claim is exclusive, and disposing of a committed one keeps the next holder's file", async () => {
  await using directory = await scratch();
  const claim = () => claimFile(join(directory.path, 'lock'), 0o600, 60_000);
  const first = await claim();
  assert.ok(first);
  assert.equal(await claim(), undefined);
  await first.commit(join(directory.path, 'target'));
  await using second = await claim();
  assert.ok(second);
  await first[Symbol.asyncDispose]();
  assert.equal(await claim(), undefined);
});

test('a stale lock file is replaced, and nothing is left afterwards', async () => {
  await using directory = await scratch();
  const lock = join(directory.path, 'lock');
  await writeFile(lock, 'left by a killed process');
  await utimes(lock, 0, 0);
  {
    await using claimed = await claimFile(lock, 0o600, 60_000);
    assert.ok(claimed);
  }
  assert.deepEqual(await readdir(directory.path), []);
});
