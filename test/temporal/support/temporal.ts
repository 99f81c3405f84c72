import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  Client,
  Connection,
  defaultGrpcRetryOptions,
  makeGrpcRetryInterceptor,
  type WorkflowClientInterceptor,
} from '@temporalio/client';
import { DefaultLogger, NativeConnection, Runtime } from '@temporalio/worker';
import { withResend } from '../../../client/temporal/runs/messaging.ts';
import { withoutProxyOnLoopback } from '../../../lib/loopback.ts';
import { terminalProgress } from '../../../lib/progress.ts';
import { resolveTemporalBinary } from '../../../worker/local-server/binary.ts';
import { startTemporalServer, type TemporalServer } from '../../../worker/local-server/server.ts';

/** A dev server for one test file, on free ports, with a client and a worker connection. */
export interface TestTemporal {
  readonly server: TemporalServer;
  client: Client;
  nativeConnection: NativeConnection;
  /** Sends SIGKILL to the server and waits for it to exit. */
  killServer(): Promise<void>;
  /** Restarts the killed server with the same ports and runs. Clients and workers reconnect automatically. */
  startServerAgain(): Promise<void>;
  /** Closes the connections, stops the server and removes its database. */
  close(): Promise<void>;
}

/** Takes half a second. Not durable, because test runs need not survive a power failure. */
export async function startTestTemporal(settings: readonly string[] = []): Promise<TestTemporal> {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-temporal-'));
  const binary = await resolveTemporalBinary({ progress: terminalProgress(), registriesOnly: true });
  const options = { binary, dbFile: join(directory, 'runs.db'), durable: false, settings };
  let server = await startTemporalServer(options);
  const { address, uiUrl } = server;
  const ports = { grpc: Number(new URL(`tcp://${address}`).port), ui: Number(new URL(uiUrl).port) };
  let isClosed = false;
  const retries = defaultGrpcRetryOptions();
  const retryWhileOpen = makeGrpcRetryInterceptor({
    ...retries,
    // A long poll can outlive its test, and the SDK throws outside any promise if it retries on a closed connection.
    retryableDecider: (attempt, status) => !isClosed && retries.retryableDecider(attempt, status),
  });
  const connection = await Connection.connect({
    address,
    channelArgs: withoutProxyOnLoopback(address),
    interceptors: [retryWhileOpen],
  });
  // Only once the server is running: the SDK runtime keeps the process alive, so a failed start would hang.
  installQuietRuntime();
  const nativeConnection = await NativeConnection.connect({ address });
  // Identities appear in histories, which are committed, so they must not contain hostnames.
  const client = new Client({
    connection,
    identity: 'someone@test',
    interceptors: { workflow: [retryingInterceptor] },
  });
  return {
    get server() {
      return server;
    },
    client,
    nativeConnection,
    // A server that is not durable is stopped with SIGKILL.
    killServer: () => server.stop(),
    async startServerAgain() {
      server = await startTemporalServer({ ...options, ports });
    },
    async close() {
      isClosed = true;
      await connection.close();
      await nativeConnection.close();
      await server.stop();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

/** Retries like `cpr`: if an activity completes just as an update ends the run, the server drops both. */
const retryingInterceptor: WorkflowClientInterceptor = {
  startUpdate: (input, next) => withResend(() => next(input)),
};

let installed = false;

/** The SDK would otherwise log every failure that the tests cause on purpose. */
export function installQuietRuntime(): void {
  if (installed) return;
  installed = true;
  const filter = { core: 'ERROR', other: 'ERROR' } as const;
  Runtime.install({
    logger: new DefaultLogger('ERROR'),
    telemetryOptions: { logging: { filter, forward: {} } },
    shutdownSignals: [],
  });
}
