import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { OLDEST_OPENSSH } from '../domain/approvals/signed-fields.ts';
import { OLDEST_SERVER } from '../worker/temporal/server-version.ts';

const cwd = join(import.meta.dirname, '..');
const manual = globSync(['README.md', '{docs,deploy}/**/*.md'], { cwd })
  .map((file) => readFileSync(join(cwd, file), 'utf8'))
  .join('\n');

for (const [program, oldest] of Object.entries({ OpenSSH: OLDEST_OPENSSH, Temporal: OLDEST_SERVER }))
  it(`the manual states one minimum version of ${program}`, () => {
    const minimum = new RegExp(
      String.raw`${program}(?: server)?\s(\d+\.\d+)\s(?:or|and)\s(?:newer|later)`,
      'g',
    );
    const stated = [...manual.matchAll(minimum)].map(([, version]) => version);
    assert.deepEqual([...new Set(stated)], [oldest]);
  });
