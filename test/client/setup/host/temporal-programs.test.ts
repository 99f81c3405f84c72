import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { appendFile, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { deployFile } from '../../../../client/setup/host/files.ts';
import {
  programsStep,
  requireUpgradable,
  TEMPORAL_RELEASE,
  TEMPORAL_VERSION,
} from '../../../../client/setup/host/temporal-programs.ts';
import { digestOf } from '../../../../lib/install/cache.ts';
import { moduleVersion } from '../../../../lib/install/go.ts';
import { mustRun } from '../../../../lib/process.ts';
import { root } from '../../../../worker/version.ts';
import { directoryFor } from './support.ts';

async function published(t: TestContext) {
  const directory = directoryFor(t);
  process.env['XDG_CACHE_HOME'] = directory;
  const [archive, target] = [join(directory, 'release.tar.gz'), join(directory, 'opt')];
  const members = ['temporal-server', 'temporal-sql-tool', 'tdbg'];
  for (const name of members)
    await writeFile(join(directory, name), '#!/bin/sh\necho temporal version 1.20.0\n', { mode: 0o755 });
  await mustRun(['tar', '-czf', archive, ...members], { cwd: directory });
  const server = createServer((_, response) => createReadStream(archive).pipe(response)).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => server.close());
  await once(server, 'listening');
  const address = server.address();
  assert.ok(address && typeof address === 'object');
  const release = { url: `http://127.0.0.1:${address.port}/release.tar.gz`, digest: await digestOf(archive) };
  return {
    directory,
    archive,
    target,
    plan: (from?: string) => programsStep(target, { release, from, signal: t.signal }),
  };
}

for (const source of ['download', 'local archive']) {
  test(`the programs are installed once from a ${source}`, async (t) => {
    const { archive, target, plan } = await published(t);
    await (await plan(source === 'download' ? undefined : archive)).apply();
    assert.deepEqual(await readdir(join(target, TEMPORAL_VERSION)), ['temporal-server', 'temporal-sql-tool']);
    assert.equal((await plan()).change, 'already so');
  });

  test(`a ${source} that was changed installs nothing`, async (t) => {
    const { archive, target, plan } = await published(t);
    const step = await plan(source === 'download' ? undefined : archive);
    await appendFile(archive, 'x');
    await assert.rejects(step.apply(), /checksum/);
    assert.deepEqual(await readdir(target), []);
  });
}

test('a directory with another version is refused', async (t) => {
  const { directory, plan } = await published(t);
  await assert.rejects(plan(directory), /working temporal-server/);
});

test('Temporal is upgraded by one minor version at most', () => {
  for (const wanted of ['1.9.4', '1.10.0']) requireUpgradable('1.9.2', wanted);
  for (const wanted of ['1.8.0', '1.11.0', '1.90.0', '2.9.0'])
    assert.throws(() => requireUpgradable('1.9.2', wanted), /one minor version/);
});

test('the pinned version is the one that is tested and documented', async () => {
  const built = await moduleVersion(join(root, 'lab/binaries/temporal-server'), 'go.temporal.io/server');
  assert.equal(built, `v${TEMPORAL_VERSION}`);
  assert.ok((await deployFile('systemd/README.md')).includes(basename(TEMPORAL_RELEASE.url)));
});
