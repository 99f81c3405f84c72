import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the manifests and their README use the image name and tag of this version', () => {
  const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string };
  for (const file of ['deploy/worker/worker.yaml', 'deploy/worker/serve.yaml', 'deploy/worker/README.md']) {
    const named = read(file).match(/\blocalhost\/[\w./-]+:[\w.-]*\w/g) ?? [];
    assert.deepEqual([...new Set(named)], [`localhost/${name}:${version}`], file);
  }
});
