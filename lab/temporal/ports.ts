import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { succeeds } from '../host/wait.ts';

/** The only listen address, because a dev server has no authorization. */
export const loopback = '127.0.0.1';

/** Another process may take a port before the caller binds it, so be prepared to retry. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(Array.from({ length: count }, () => listen(0)));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map(close));
  return ports;
}

export function isFree(port: number): Promise<boolean> {
  return succeeds(listen(port).then(close));
}

async function listen(port: number): Promise<Server> {
  const server = createServer().listen({ port, host: loopback, exclusive: true });
  await once(server, 'listening');
  return server;
}

function close(server: Server): Promise<void> {
  return server[Symbol.asyncDispose]();
}
