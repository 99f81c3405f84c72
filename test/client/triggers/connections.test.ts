import assert from 'node:assert/strict';
import { createConnection } from 'node:net';
import { describe, it } from 'node:test';
import { connect } from 'node:tls';
import type { Api } from '../../../client/triggers/api.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';
import { until } from '../../temporal/support/processes.ts';
import { portalToken, serve } from './support/serve.ts';

const api: Api = {
  owns: () => true,
  handle: async () => ({ status: 200 }),
  refuse: (problem) => ({ status: 418, body: { problem } }),
};

// A test shortens only the timeout that it waits for, so that a busy machine cannot trip another.
const impatientReader = { handshakeTimeoutMs: 600_000, readTimeoutMs: 100 };

async function open(port: number, bytes: string, options: { allowHalfOpen?: boolean } = {}) {
  const { pem: ca } = await serverCertificate();
  const socket = connect({ port, host: '127.0.0.1', ca, ...options });
  socket.write(bytes);
  return socket;
}

/** Reads until the server closes its side, without destroying the socket. */
function responseTo(socket: Awaited<ReturnType<typeof open>>): Promise<string> {
  let response = '';
  socket.on('data', (chunk) => (response += chunk));
  return new Promise((resolve, reject) => socket.once('end', () => resolve(response)).on('error', reject));
}

describe('the trigger server disconnects a client', () => {
  it('that does not complete the TLS handshake', async (t) => {
    const { port } = await serve(t, { apis: [api], limits: { handshakeTimeoutMs: 100 } });
    const socket = createConnection(port, '127.0.0.1').resume();
    await until(() => socket.readableEnded);
    assert.equal(socket.bytesRead, 0);
  });

  it('that does not send HTTP', async (t) => {
    const { port } = await serve(t, { apis: [api] });
    assert.match(await responseTo(await open(port, 'no HTTP at all\r\n\r\n')), /400[^]*BadRequest/);
  });

  it('that sends its headers too slowly', async (t) => {
    const { port } = await serve(t, { apis: [api], limits: impatientReader });
    assert.match(await responseTo(await open(port, 'POST / HTTP/1.1\r\nHost: a\r\n')), /408[^]*TooSlow/);
  });

  it('that sends its body too slowly', async (t) => {
    const { port } = await serve(t, { apis: [api], limits: impatientReader });
    const head = `POST / HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${portalToken}\r\nContent-Length: 9`;
    assert.match(await responseTo(await open(port, `${head}\r\n\r\n{`)), /TooSlow/);
  });

  it('that keeps its connection open after a refusal', async (t) => {
    const limits = { ...impatientReader, connectionsPerAddress: 1 };
    const { port, ask } = await serve(t, { apis: [api], limits });
    const socket = await open(port, 'POST / HTTP/1.1\r\n', { allowHalfOpen: true });
    t.after(() => socket.destroy());
    await responseTo(socket);
    await until(() =>
      ask('GET', '/').then(
        () => true,
        () => false,
      ),
    );
  });
});
