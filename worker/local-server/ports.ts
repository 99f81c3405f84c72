import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { succeeds } from '../../lib/wait.ts';

/** The only listen address, because a dev server has no authorization. */
export const loopback = '127.0.0.1';

/** The default ports of every Temporal client. */
export const defaultPorts = { grpc: 7233, ui: 8233 };

export interface RequestedPorts {
  grpc?: number | undefined;
  ui?: number | undefined;
}

/**
 * A requested port is used even if it is taken, so that the server reports the conflict. Other ports are Temporal's
 * defaults if those are free. If this returns undefined, both ports are chosen when the server starts, which is retried
 * if another process takes one first.
 */
export async function choosePorts({ grpc, ui }: RequestedPorts = {}): Promise<
  typeof defaultPorts | undefined
> {
  const usualOrFree = async (usual: number, other: number | undefined) =>
    usual !== other && (await isFree(usual)) ? usual : ((await freePorts(1))[0] ?? 0);
  if (grpc !== undefined) return { grpc, ui: ui ?? (await usualOrFree(grpc + 1000, grpc)) };
  if (ui !== undefined) return { grpc: await usualOrFree(defaultPorts.grpc, ui), ui };
  const free = await Promise.all([isFree(defaultPorts.grpc), isFree(defaultPorts.ui)]);
  return free.every(Boolean) ? defaultPorts : undefined;
}

/** Another process may take a port before the caller binds it, so be prepared to retry. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(Array.from({ length: count }, () => listen(0)));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  if (process.platform === 'linux') await Promise.all(servers.map(reserve));
  await Promise.all(servers.map(close));
  return ports;
}

/**
 * Leaves a connection to the port in TIME_WAIT. For a minute, Linux then gives the port only to a process that asks for
 * it by number. Otherwise a Temporal server may choose its own frontend port for an internal service as well, and crash
 * just after it has become ready. macOS assigns ports in sequence.
 */
async function reserve(server: Server): Promise<void> {
  server.once('connection', (socket) => socket.end().resume());
  await once(connect((server.address() as AddressInfo).port, loopback).resume(), 'close');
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
