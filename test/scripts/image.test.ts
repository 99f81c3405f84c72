import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { run } from '../../lib/process.ts';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the chart, the manifests and their README use the image name and tag of this version', () => {
  const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string };
  assert.ok(read('deploy/helm/Chart.yaml').includes(`\nversion: ${version}\nappVersion: ${version}\n`));
  for (const file of ['deploy/worker/worker.yaml', 'deploy/worker/serve.yaml', 'deploy/worker/README.md']) {
    const named = read(file).match(/\blocalhost\/[\w./-]+:[\w.-]*\w/g) ?? [];
    assert.deepEqual([...new Set(named)], [`localhost/${name}:${version}`], file);
  }
});

test('no release is built for a tag of another version', async () => {
  const { code, stderr } = await run([process.execPath, 'scripts/release.ts', 'v0.0.1']);
  assert.equal(code, 2);
  assert.match(stderr, /Expected the tag v\S+, which matches package.json/);
});
