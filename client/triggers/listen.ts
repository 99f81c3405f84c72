import { once } from 'node:events';
import { lstat, rm } from 'node:fs/promises';
import { type AddressInfo, connect, type Server } from 'node:net';
import { failure } from '../failure.ts';

/** Listens on `IP:PORT`, and returns the port. */
export async function listenOnPort(server: Server, address: string, next: string): Promise<number> {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replaceAll(/[[\]]/g, '');
  try {
    await once(server.listen({ host, port: Number(address.slice(colon + 1)) }), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (error) {
    throw cannotListen(address, error, next);
  }
}

/** The limit of macOS, and slightly below that of Linux. A longer path may be cut off without an error. */
const MAX_SOCKET_PATH_BYTES = 103;

/** Only this process's user and group can connect. */
export async function listenOnSocket(server: Server, path: string): Promise<void> {
  try {
    if (Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES)
      throw new Error(`the path is longer than ${MAX_SOCKET_PATH_BYTES} bytes`);
    await removeStaleSocket(path);
    // A mode that is set afterward would leave a moment in which anyone can connect.
    const umask = process.umask(0o117);
    try {
      server.listen({ path });
    } finally {
      process.umask(umask);
    }
    await once(server, 'listening');
  } catch (error) {
    const next =
      'Set `triggers.socket` to an unused path in an existing directory that this user can write to.';
    throw cannotListen(path, error, next);
  }
}

/** A server that was killed leaves its socket behind. */
async function removeStaleSocket(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (!found) return;
  if (!found.isSocket()) throw new Error('it exists and is not a socket');
  const probe = connect({ path });
  const isStale = await once(probe, 'connect').then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED',
  );
  probe.destroy();
  if (isStale) await rm(path);
}

function cannotListen(address: string, error: unknown, next: string): Error {
  const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
  // An address in use may become free, such as when an old server exits. A configuration error is permanent.
  return failure(isTaken ? 'AddressTaken' : 'BadConfiguration', {
    what: isTaken
      ? `${address} is already in use by another program.`
      : `Cannot listen on ${address}: ${(error as Error).message}.`,
    next,
    cause: error,
  });
}
