import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, it } from 'node:test';
import { requestedPorts } from '../../../client/commands/dev/run-dev.ts';
import { choosePorts } from '../../../worker/local-server/ports.ts';
import { cpr } from '../support/console.ts';

describe('the ports of cpr dev', () => {
  it('come from --port or --address', () => {
    assert.deepEqual(requestedPorts({ port: 24_001, uiPort: 24_002 }, undefined), {
      grpc: 24_001,
      ui: 24_002,
    });
    assert.deepEqual(requestedPorts({}, 'localhost:24001'), { grpc: 24_001, ui: undefined });
    assert.deepEqual(requestedPorts({}, 'temporal.test:24001'), { grpc: undefined, ui: undefined });
  });

  for (const [options, error] of [
    ['--port 0', /Expected a port/],
    ['--ui-port 65536', /Expected a port/],
    ['--port 24001 --ui-port 24001', /port 24001/],
    ['--port 24001 --address localhost:24002', /different ports/],
  ] as const)
    it(`cannot be ${options}`, async () => {
      const { code, err } = await cpr(`dev ${options}`);
      assert.match(err, error);
      assert.equal(code, 2);
    });

  it('are kept if requested, even if taken, and otherwise avoid a taken port', async () => {
    await using server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    assert.deepEqual(await choosePorts({ grpc: port - 1, ui: port }), { grpc: port - 1, ui: port });
    const chosen = await choosePorts({ grpc: port - 1000 });
    assert.equal(chosen?.grpc, port - 1000);
    assert.notEqual(chosen.ui, port);
  });
});
