import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { servingCertificate } from '../../../test/activities/support/certificates.ts';
import { objectAt } from './fake-cluster.ts';

/** One API call of an observation, to be replayed without the worker. */
export interface Call {
  method: string;
  url: string;
  body: string;
}

/**
 * A separate process that serves the API of all fake clusters. Sends its URL to the parent, and replies to any message
 * with the calls received since the previous message.
 */
const { pem, key } = await servingCertificate('bench');
let calls: Call[] = [];
const server = createServer({ cert: pem, key }, async (request, response) => {
  const { method = '', url = '' } = request;
  const body = await textOf(request);
  calls.push({ method, url, body });
  const result = method === 'GET' ? objectAt(url) : reviewed;
  response.writeHead(result ? 200 : 404, { 'content-type': 'application/json' });
  response.end(
    JSON.stringify(result ?? { kind: 'Status', status: 'Failure', code: 404, reason: 'NotFound' }),
  );
});
server.listen(0, '127.0.0.1');
await once(server, 'listening');
process.send?.({ url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: pem });
process.on('message', () => {
  process.send?.(calls);
  calls = [];
});
// Exit when the parent does, even if it was killed.
process.on('disconnect', () => process.exit());

const reviewed = { status: { userInfo: { username: 'cpr' }, allowed: true } };

async function textOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
  return Buffer.concat(chunks).toString('utf8');
}
