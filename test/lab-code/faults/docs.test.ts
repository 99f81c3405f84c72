import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { faultsOf } from '../../../lab/faults/index.ts';
import { MASTERS } from '../../../lab/settings.ts';

for (const [file, platform] of [
  ['lab.md', 'main'],
  ['lab-kubeadm.md', 'kubeadm'],
] as const) {
  test(`docs/${file} lists exactly the lab's faults, with their descriptions`, () => {
    const page = readFileSync(join(import.meta.dirname, '../../../docs', file), 'utf8');
    const [, rest = ''] = page.split('\n## Faults\n');
    const [section = ''] = rest.split('\n## ');
    const rows = [...section.matchAll(/^\| `([\w-]+)` \| (.*) \|$/gm)].map(
      ([, name, text]) => `${name}: ${text}`,
    );
    assert.deepEqual(
      rows,
      faultsOf({ platform, masters: MASTERS }).map(({ name, sentence }) => `${name}: ${sentence}`),
    );
  });
}
