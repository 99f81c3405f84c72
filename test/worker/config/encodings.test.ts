import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { isInventoryError } from '../../../worker/config/schema/problems.ts';

const inventory = `# Zürich
clusters:
  prod-eu-1:
    api: { kubeconfig: ./prod.kubeconfig, context: admin }
    masters:
      master-0: { address: 10.0.0.11 }
`;

const utf16 = (text: string) => Buffer.from(text, 'utf16le');

describe('an inventory that another program has saved', () => {
  let directory: string;
  before(async () => void (directory = await mkdtemp(join(tmpdir(), 'cpr-written-'))));
  after(() => rm(directory, { recursive: true }));

  async function load(content: string | Uint8Array) {
    const file = join(directory, 'clusters.yaml');
    await writeFile(file, content);
    return (await loadInventory(file)).clusters;
  }

  const same: [what: string, content: string | Uint8Array][] = [
    ['in UTF-8 with a byte-order mark', `\uFEFF${inventory}`],
    ['in UTF-16, as PowerShell writes it', utf16(`\uFEFF${inventory}`)],
    ['in big-endian UTF-16', utf16(`\uFEFF${inventory}`).swap16()],
    ['in UTF-16 without a byte-order mark', utf16(inventory)],
    ['with Windows line endings', inventory.replaceAll('\n', '\r\n')],
    ['with non-breaking spaces', inventory.replaceAll(' ', '\u00A0')],
    ['with a zero-width space in a value', inventory.replace('admin', 'ad\u200Bmin')],
    ['with Latin-1 characters in a comment', Buffer.from(inventory, 'latin1')],
  ];
  for (const [what, content] of same) {
    it(`is read ${what}`, async () => assert.deepEqual(await load(content), await load(inventory)));
  }

  const named: [what: string, content: string | Uint8Array, message: RegExp][] = [
    [
      'a value in Latin-1',
      Buffer.from(inventory.replace('admin', 'zürich'), 'latin1'),
      /:4: clusters\.prod-eu-1\.api\.context: expected UTF-8, got 'z\uFFFDrich': save the file/,
    ],
    [
      'curly quotes',
      inventory.replace('admin', '“admin”'),
      /:4: clusters\.prod-eu-1\.api\.context: expected straight quotes or none, got '“admin”'/,
    ],
    ['a tab', inventory.replace('    api', '\tapi'), /:4: invalid YAML: Tabs are not allowed/],
  ];
  for (const [what, content, message] of named) {
    it(`is rejected with the line and the cause: ${what}`, async () => {
      await assert.rejects(load(content), (error) => {
        assert.ok(isInventoryError(error));
        assert.match(error.message, message);
        return true;
      });
    });
  }
});
