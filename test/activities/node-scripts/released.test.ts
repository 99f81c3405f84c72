import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, globSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it, test } from 'node:test';
import {
  currentVersions,
  releasedCode,
  releasedScripts,
  superseded,
} from '../../../activities/node-scripts/released.ts';
import * as present from '../../../activities/node-scripts/scripts.ts';
import { type NodeScriptName, nodeScripts } from '../../../domain/run/node-scripts.ts';
import { makeUpgradedCopy } from '../support/upgraded-copy.ts';

const remedy = 'run node scripts/keep-node-scripts.ts';

const scriptCounts = { '070bd17': 20, '9a5be0b': 20, a11d06fd: 41, '0.3.0': 55, '0.4.0': 82 };

for (const [release, count] of Object.entries(scriptCounts)) {
  test(`the manifest of release ${release} lists all ${count} node scripts`, () => {
    assert.equal(releasedScripts(release).length, count);
  });
}

test('every released node script can be assembled', () => {
  for (const { name, sha256 } of releasedScripts())
    assert.ok(releasedCode(name, sha256), `a released version of ${name} is missing: ${remedy}`);
});

test('the archive has only superseded files', () => {
  const current = currentVersions();
  assert.deepEqual(
    readdirSync(superseded).filter((version) => current.has(version)),
    [],
    remedy,
  );
});

describe('the next release', () => {
  const copy = makeUpgradedCopy();
  after(() => rmSync(copy, { recursive: true }));
  const folder = join(copy, 'activities/node-scripts');
  const keep = (release: string) =>
    spawnSync(process.execPath, [join(copy, 'scripts/keep-node-scripts.ts'), release], { encoding: 'utf8' });
  const stored = () => readdirSync(join(folder, 'released/superseded'));
  const manifest = (release: string) => readFileSync(join(folder, `released/${release}.txt`), 'utf8');

  it('serves the previous scripts, unless the archive was modified', async () => {
    const next = (await import(join(folder, 'scripts.ts'))) as typeof present;
    const hashes = Object.entries(present.scriptHashes()) as [NodeScriptName, string][];
    for (const [name, hash] of hashes) {
      assert.notEqual(next.scriptHashes()[name], hash);
      assert.equal(next.codeWithHash(name, hash), present.codeOf(name));
    }
    for (const file of globSync(join(folder, 'released/superseded/*'))) appendFileSync(file, 'reboot\n');
    for (const [name, hash] of hashes) assert.equal(next.codeWithHash(name, hash), undefined);
  });

  it('adds a manifest without copying files, and never overwrites a release', () => {
    const before = [stored(), manifest('070bd17')];
    assert.match(keep('070bd17').stderr, /a release never changes/);
    assert.match(keep('../070bd17').stderr, /Name one release/);
    assert.equal(keep('next').status, 0);
    assert.equal(keep('next').status, 0);
    assert.equal(manifest('next').trim().split('\n').length, nodeScripts.length);
    assert.deepEqual([stored(), manifest('070bd17')], before);
  });
});
