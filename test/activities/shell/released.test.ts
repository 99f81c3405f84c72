import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it, test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { readRelease, releasedCode } from '../../../activities/shell/released.ts';
import * as present from '../../../activities/shell/scripts.ts';
import { nodeScripts } from '../../../domain/run/node-scripts.ts';
import { makeUpgradedCopy } from '../support/upgraded-copy.ts';

const scriptCounts = { '070bd17': 20, '9a5be0b': 20, a11d06fd: 41, '0.3.0': 55, '0.4.0': 82 };

for (const [release, count] of Object.entries(scriptCounts))
  test(`all ${count} node scripts of release ${release} can be assembled`, () => {
    const scripts = Object.entries(readRelease(release).scripts);
    assert.equal(scripts.filter(([name, { sha256 }]) => releasedCode(name, sha256)).length, count);
  });

describe('the next release', () => {
  const copy = makeUpgradedCopy();
  after(() => rmSync(copy, { recursive: true }));
  const keep = (release: string) =>
    spawnSync(process.execPath, [join(copy, 'scripts/keep-node-scripts.ts'), release], { encoding: 'utf8' });
  const archiveOf = (release: string) => join(copy, `activities/shell/released/${release}.json.gz`);
  const textOf = (release: string) => gunzipSync(readFileSync(archiveOf(release))).toString();

  it('serves the previous scripts, unless the archive was modified', async () => {
    const next = (await import(join(copy, 'activities/shell/scripts.ts'))) as typeof present;
    const hashes = present.scriptHashes();
    for (const name of nodeScripts) {
      assert.notEqual(next.scriptHashes()[name], hashes[name]);
      assert.equal(next.codeWithHash(name, hashes[name]), present.codeOf(name));
    }
    writeFileSync(archiveOf('present'), gzipSync(textOf('present').replace('"prelude.sh":"', '$&reboot;')));
    assert.equal(next.codeWithHash('hash-etcd.sh', hashes['hash-etcd.sh']), undefined);
  });

  it('adds an archive, and never overwrites a release', () => {
    const before = textOf('070bd17');
    assert.match(keep('070bd17').stderr, /a release never changes/);
    assert.match(keep('../070bd17').stderr, /Name one release/);
    assert.deepEqual([keep('next').status, keep('next').status], [0, 0]);
    assert.deepEqual(Object.keys(JSON.parse(textOf('next')).scripts), nodeScripts);
    assert.equal(textOf('070bd17'), before);
  });
});
