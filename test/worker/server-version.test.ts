import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isOutdatedServer, OLDEST_SERVER } from '../../worker/temporal/server-version.ts';

test('a Temporal server is outdated below the version that the manual names', () => {
  const versions = ['1.9.0', '1.27.4', '1.28', '1.28.0', '1.100.0', '2.0.0', 'cloud', ''];
  assert.deepEqual(versions.filter(isOutdatedServer), ['1.9.0', '1.27.4']);
  const page = readFileSync(new URL('../../docs/upgrade.md', import.meta.url), 'utf8');
  assert.ok(page.includes(`Temporal ${OLDEST_SERVER} and newer`));
});
