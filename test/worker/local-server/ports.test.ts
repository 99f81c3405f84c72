import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { freePorts, isFree } from '../../../worker/local-server/ports.ts';

const skip = process.platform !== 'linux' && 'only Linux assigns ports at random';

test(
  'a free port can be bound by number, but is not given to a process that asks for any port',
  { skip },
  async () => {
    const ports = await freePorts(100);
    // Without the reservation, about 30 of these would collide.
    for (let attempt = 0; attempt < 2000; attempt++) {
      await using server = createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      assert.ok(!ports.includes((server.address() as AddressInfo).port));
    }
    assert.ok(await isFree(ports[0]!));
  },
);
