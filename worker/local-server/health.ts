import { once } from 'node:events';
import { connect } from 'node:net';
import { Connection } from '@temporalio/client';
import { withoutProxyOnLoopback } from '../../lib/loopback.ts';
import { retry } from '../../lib/wait.ts';
import { registerSearchAttributes } from '../temporal/check-namespace.ts';

const pollMs = 50;

/**
 * Returns once the server responds, its namespace has cpr's search attributes, and the Web UI is up. After
 * `timeoutMs`, throws with the last error as the cause.
 */
export async function untilHealthy(
  server: { address: string; uiUrl: string },
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<void> {
  const check = async () => {
    signal?.throwIfAborted();
    await listening(server.address);
    await serving(server.address);
    if (server.uiUrl !== '') await checkWebUi(server.uiUrl);
  };
  await retry(check, { when: () => true, timeoutMs, everyMs: pollMs, signal }).catch((cause: unknown) => {
    signal?.throwIfAborted();
    const message = `The Temporal server at ${server.address} was not ready within ${timeoutMs / 1000} s`;
    throw new Error(message, { cause });
  });
}

/** A gRPC client waits a second before it retries a refused connection. A plain socket can poll faster. */
async function listening(address: string): Promise<void> {
  const [host, port] = address.split(':');
  const socket = connect({ host: host ?? '', port: Number(port) });
  await once(socket, 'connect');
  socket.destroy();
}

async function serving(address: string): Promise<void> {
  const connection = await Connection.connect({
    address,
    connectTimeout: '2s',
    channelArgs: withoutProxyOnLoopback(address),
  });
  try {
    await connection.workflowService.describeNamespace({ namespace: 'default' });
    await registerSearchAttributes(connection, 'default');
  } finally {
    await connection.close();
  }
}

async function checkWebUi(uiUrl: string): Promise<void> {
  const response = await fetch(uiUrl, { signal: AbortSignal.timeout(2_000) });
  await response.body?.cancel();
  if (!response.ok) throw new Error(`the Web UI at ${uiUrl} returned ${response.status}`);
}
