import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';

/** A gRPC proxy in front of Temporal that counts the open activity polls, as the frontend does for its limit. */
export async function countPolls(target: string) {
  const upstream = connect(`http://${target}`).on('error', () => {});
  const polls = { open: 0, peak: 0 };
  const server = createServer().on('stream', (down: ServerHttp2Stream, headers) => {
    const up = upstream.request(headers);
    let isOpen = headers[':path']?.endsWith('/PollActivityTaskQueue') === true;
    if (isOpen) polls.peak = Math.max(polls.peak, ++polls.open);
    const answered = () => {
      if (isOpen) polls.open -= 1;
      isOpen = false;
    };
    let trailers: IncomingHttpHeaders = {};
    up.on('trailers', (received: IncomingHttpHeaders) => (trailers = received));
    up.on('response', (response) => {
      answered();
      if (down.destroyed) return;
      // An error has only headers.
      if ('grpc-status' in response) return down.respond(response, { endStream: true });
      down.respond(response, { waitForTrailers: true });
      up.pipe(down.on('wantTrailers', () => down.sendTrailers(trailers)));
    });
    down.on('close', () => {
      answered();
      up.destroy();
    });
    down.on('error', () => {}).pipe(up.on('error', () => down.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    polls,
    close() {
      upstream.destroy();
      server.close();
    },
  };
}
