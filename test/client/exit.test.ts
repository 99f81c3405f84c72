import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitCodes } from '../../client/exit-codes.ts';

test('a finished command exits with its code, although something keeps a handle open', () => {
  const leak = 'data:text/javascript,setInterval(() => {}, 1000)';
  const main = join(import.meta.dirname, '../../client/main.ts');
  const { status } = spawnSync(process.execPath, ['--import', leak, main, 'no-such-command'], {
    timeout: 120_000,
  });
  assert.equal(status, exitCodes.usage);
});
