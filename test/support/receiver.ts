import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A fake webhook receiver on localhost that records every request. */
export interface Receiver {
  /** Has a secret in its path and in its query. */
  address: string;
  got: { path: string; body: Received }[];
  close(): void;
}

export type Received = Record<string, unknown>;

export type Responder = (response: ServerResponse, request: number) => void;

export const secretPart = 'T0KENinTHEpath';
export const secretQuery = 'S1GNATURE';

export async function startReceiver(respond: Responder = respondWith(200)): Promise<Receiver> {
  const got: Receiver['got'] = [];
  const server = createServer((request, response) => {
    let text = '';
    request.on('data', (chunk: Buffer) => (text += chunk.toString()));
    request.on('end', () => {
      got.push({ path: request.url ?? '', body: JSON.parse(text) as Received });
      respond(response, got.length);
    });
  });
  const { promise, resolve } = Promise.withResolvers<void>();
  server.listen(0, '127.0.0.1', resolve);
  await promise;
  const { port } = server.address() as AddressInfo;
  return {
    address: `http://127.0.0.1:${port}/services/${secretPart}?sig=${secretQuery}`,
    got,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

export function respondWith(status: number, body = '', headers: Record<string, string> = {}): Responder {
  return (response) => response.writeHead(status, headers).end(body);
}
