import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { searchAttributeNames } from '../../../domain/search-attributes.ts';
import { defaultKeys } from '../../../worker/config/defaults.ts';
import { schemaKeys } from '../../../worker/config/schema/problems.ts';
import { inventorySchema } from '../../../worker/config/schema/schema.ts';
import { workerExitCodes } from '../../../worker/errors.ts';

const page = readFileSync(new URL('../../../docs/configuration.md', import.meta.url), 'utf8');

it('docs/configuration.md has exactly one row for each inventory key', () => {
  const documented = [
    ...page.matchAll(
      /^\| `((?:clusters|defaults|temporal(?!\.toml)|notify|heartbeat|triggers|approvalPage|reports|runbooks)\b[^`]*)` \| \S/gm,
    ),
  ].map(([, key]) => key);
  const keys = schemaKeys(inventorySchema);
  assert.ok(
    keys.includes('clusters.<name>.policy.votes.breakGlass'),
    'schemaKeys should reach the leaves of the schema',
  );
  assert.deepEqual(
    documented,
    keys.filter((key) => !key.startsWith('defaults.')),
  );
  const [sentence = ''] = /^`defaults` can set .*$/m.exec(page) ?? [];
  assert.deepEqual(sentence.match(/\w+(?=`)/g)?.slice(1), defaultKeys);
});

it('docs/configuration.md shows how to register exactly the search attributes in use', () => {
  const shown = [...page.matchAll(/--name (\w+) --type Keyword/g)].map(([, name]) => name);
  assert.deepEqual(shown, [...searchAttributeNames]);
  const onCloud = [...page.matchAll(/--search-attribute (\w+)=Keyword/g)].map(([, name]) => name);
  assert.deepEqual(onCloud, [...searchAttributeNames]);
});

it('the SSH configuration in docs/node-access.md gives each master its own host key alias', () => {
  const access = readFileSync(new URL('../../../docs/node-access.md', import.meta.url), 'utf8');
  const [, config = ''] = /```\n(Host [^`]*)```/.exec(access) ?? [];
  const directory = mkdtempSync(join(tmpdir(), 'cpr-ssh-'));
  try {
    const file = join(directory, 'config');
    writeFileSync(file, config);
    for (const master of ['master-0', 'master-2']) {
      const resolved = execFileSync('ssh', ['-G', '-F', file, master], { encoding: 'utf8' });
      assert.match(resolved, new RegExp(`^hostkeyalias ${master}$`, 'm'));
      assert.match(resolved, /^proxyjump bastion\.example\.net$/m);
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it('docs/configuration.md lists exactly the exit codes of the worker', () => {
  const explained = [...page.matchAll(/^\| `(\d)` \| \S/gm)].map(([, code]) => Number(code));
  assert.deepEqual(explained, [...new Set([0, ...Object.values(workerExitCodes)])]);
});
