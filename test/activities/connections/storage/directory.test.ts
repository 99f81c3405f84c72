import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe } from 'node:test';
import { directoryStore } from '../../../../activities/connections/storage/directory.ts';
import { testStore } from '../../../support/backups/store-contract.ts';

describe('a directory', () => {
  testStore((t) => {
    const parent = mkdtempSync(join(tmpdir(), 'cpr-store-'));
    t.after(() => rmSync(parent, { recursive: true }));
    return directoryStore(join(parent, 'copies'));
  });
});
