import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { hash as digest } from 'node:crypto';
import { appendFileSync, globSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it, test } from 'node:test';
import { releasedCodes } from '../../../activities/node-scripts/released.ts';
import * as present from '../../../activities/node-scripts/scripts.ts';
import { makeUpgradedCopy } from '../support/upgraded-copy.ts';

const { scriptHashes, codeOf } = present;

/** The number of node scripts in each release. */
const releases = { '070bd17': 20, '9a5be0b': 20, a11d06fd: 41 };

for (const [release, count] of Object.entries(releases)) {
  test(`every node script of release ${release} is archived`, () => {
    const manifest = readFileSync(join(import.meta.dirname, `released/${release}.json`), 'utf8');
    const hashes = Object.entries(JSON.parse(manifest) as Record<string, string>);
    assert.equal(hashes.length, count);
    // An identical current script does not count: it may be edited at any time.
    for (const [name, hash] of hashes)
      assert.ok(
        releasedCodes(name).some((code) => digest('sha256', code) === hash),
        `${name} is not archived`,
      );
  });
}

describe('the next release', () => {
  const copy = makeUpgradedCopy();
  after(() => rmSync(copy, { recursive: true }));
  const folder = join(copy, 'activities/node-scripts');
  const kept = () => readdirSync(join(folder, 'released')).sort();
  const keep = (release: string) =>
    spawnSync(process.execPath, [join(copy, 'scripts/keep-node-scripts.ts'), release], { encoding: 'utf8' });

  it('still has the scripts that were kept, unless somebody has changed them', async () => {
    const next = (await import(join(folder, 'scripts.ts'))) as typeof present;
    const hashes = Object.entries(scriptHashes()) as [present.NodeScriptName, string][];
    for (const [name, hash] of hashes) {
      assert.notEqual(next.scriptHashes()[name], hash);
      assert.equal(next.codeWithHash(name, hash), codeOf(name));
    }
    for (const prelude of globSync(join(folder, 'released/**/prelude.sh')))
      appendFileSync(prelude, 'reboot\n');
    for (const [name, hash] of hashes) assert.equal(next.codeWithHash(name, hash), undefined);
  });

  it('keeps its own scripts once, and never in the place of others', () => {
    const before = kept();
    assert.match(keep('070bd17').stderr, /has other scripts, and what is kept never changes/);
    assert.match(keep('../070bd17').stderr, /Name the release/);
    assert.deepEqual(kept(), before);
    assert.equal(keep('next').status, 0);
    assert.equal(keep('next').status, 0);
    assert.equal(keep('after-next').status, 0);
    assert.deepEqual(kept(), [...before, 'next'].sort());
  });
});
