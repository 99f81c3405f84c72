import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cpr } from '../support/console.ts';

test('cpr serve requires an IP address, because a host name can resolve differently later', async () => {
  for (const address of ['localhost:8443', '8443', "''"]) {
    const { code, err } = await cpr(`serve --listen ${address}`);
    assert.equal(code, 2);
    assert.match(err, /Invalid --listen value '.*': expected IP:PORT/);
  }
});
