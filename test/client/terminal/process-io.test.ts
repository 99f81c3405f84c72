import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';

const cpr = join(import.meta.dirname, '../../../bin/cpr');

it('writing output to a full disk produces a one-line error', { skip: !existsSync('/dev/full') }, () => {
  const full = openSync('/dev/full', 'w');
  const { status, stderr } = spawnSync(cpr, ['explain'], {
    stdio: ['ignore', full, 'pipe'],
    encoding: 'utf8',
  });
  closeSync(full);
  assert.equal(status, 1);
  assert.match(stderr, /^Error: Cannot write the output: ENOSPC.*\n$/);
});
