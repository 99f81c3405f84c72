import { type AddressInfo, connect, type Socket } from 'node:net';
import { createServer, type TlsOptions } from 'node:tls';

/** A TLS-terminating proxy for the dev server, which does not support TLS. */
export async function startTlsFront(
  target: string,
  options: TlsOptions,
): Promise<{ address: string; close(): Promise<void> }> {
  const { hostname: host, port } = new URL(`tcp://${target}`);
  const open = new Set<Socket>();
  const server = createServer({ ...options, ALPNProtocols: ['h2'] }, (secure) => {
    const plain = connect(Number(port), host);
    for (const [one, other] of [
      [secure, plain],
      [plain, secure],
    ] as const) {
      open.add(one);
      one.on('error', () => other.destroy());
      one.on('close', () => open.delete(one));
    }
    secure.pipe(plain).pipe(secure);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: async () => {
      for (const socket of open) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
