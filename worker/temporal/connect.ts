import { NativeConnection } from '@temporalio/worker';
import type { Site } from '../config/site.ts';
import type { ProfileSearch } from '../config/temporal-file.ts';
import { profileName, readTemporalProfile, type TemporalProfile } from '../config/temporal-profile.ts';
import { workerError } from '../errors.ts';
import { findFault } from './connection-errors.ts';

const defaultAddress = 'localhost:7233';
const connectTimeoutMs = 10_000;

export interface TemporalOptions {
  /** A profile in `temporal.toml`. Defaults to `TEMPORAL_PROFILE`, then `default`. */
  profile?: string | undefined;
  env?: NodeJS.ProcessEnv;
  /** Its `temporal.profile` is used unless the user selects another profile. */
  inventory?: Pick<Site, 'temporal'>;
  /** A local server without TLS or credentials. Overrides the profile. */
  address?: string;
}

export interface WorkerConnection {
  connection: NativeConnection;
  address: string;
  namespace: string;
  /** The namespace's retention period for closed runs; 0 if unknown. */
  retentionMs: number;
  /** Warnings about profile settings that have no effect. */
  ignored: string[];
}

/**
 * Connects with the profile that the `temporal` CLI would use. Throws a `WorkerError` with the address, profile and
 * fix, because the SDK's errors are hard to read.
 */
export async function connectToTemporal(options: TemporalOptions): Promise<WorkerConnection> {
  const profile = options.address ? devServer(options.address) : readProfile(options);
  const { connectionOptions, namespace = 'default', label, cli, assumed } = profile;
  const address = connectionOptions.address ?? defaultAddress;
  const ignored = [...(assumed ? [`${assumed}; using ${address}`] : []), ...profile.ignored];
  const where = [`${address}, namespace ${namespace}, ${label}`, ...ignored].join('; ');
  const connection = await withConnectTimeout(
    NativeConnection.connect({ ...connectionOptions, address }),
  ).catch(async (error: unknown) => {
    const fault = await findFault(address, connectionOptions.tls);
    if (!fault) throw connectFailure(error, where);
    const code = fault.isRefusal ? 'NotAuthenticated' : 'TemporalUnreachable';
    throw workerError(code, `Temporal is unreachable (${where}): ${fault.reason}. ${fault.next}`, error);
  });
  const found = connection.workflowService.describeNamespace({ namespace });
  const { config } = await found.catch(async (error: unknown) => {
    await connection.close();
    if ((error as { code?: number }).code === grpcNotFound) throw noNamespace(error, where, namespace, cli);
    throw connectFailure(error, where);
  });
  const retentionMs = Number(config?.workflowExecutionRetentionTtl?.seconds ?? 0) * 1000;
  return { connection, address, namespace, retentionMs, ignored };
}

function devServer(address: string): TemporalProfile {
  return { connectionOptions: { address }, name: '', label: 'dev server', cli: 'temporal', ignored: [] };
}

function readProfile({ profile, inventory, env = process.env }: TemporalOptions): TemporalProfile {
  const search: ProfileSearch = { profile, inventoryProfile: inventory?.temporal?.profile, env };
  try {
    return readTemporalProfile(search);
  } catch (error) {
    throw workerError(
      'BadConfiguration',
      `The Temporal profile ${profileName(search)} cannot be used: ${(error as Error).message}. See \`cpr explain temporal\` for how the profile is selected.`,
      error,
    );
  }
}

/** The SDK would wait for minutes if a firewall drops packets. */
async function withConnectTimeout<T>(connecting: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(
    reject,
    connectTimeoutMs,
    new Error(`no response within ${connectTimeoutMs / 1000} s`),
  );
  return await Promise.race([connecting, late]).finally(() => clearTimeout(timer));
}

const grpcNotFound = 5;
const grpcPermissionDenied = 7;
const grpcUnauthenticated = 16;

function noNamespace(error: unknown, where: string, namespace: string, cli: string): Error {
  return workerError(
    'BadConfiguration',
    `The Temporal namespace does not exist (${where}). Fix the profile, or create the namespace with \`${cli} operator namespace create -n ${namespace} --retention 90d\`. Without --retention, closed runs are deleted after three days.`,
    error,
  );
}

function connectFailure(error: unknown, where: string): Error {
  const { code, message } = error as { code?: number; message: string };
  if (
    code === grpcUnauthenticated ||
    code === grpcPermissionDenied ||
    /Unauthenticated|PermissionDenied/.test(message)
  ) {
    return workerError(
      'NotAuthenticated',
      `Temporal rejected the credentials (${where}). Check the profile's API key or client certificate, and that it is valid for this namespace.`,
      error,
    );
  }
  return workerError(
    'TemporalUnreachable',
    `Temporal is unreachable (${where}): ${reason(message)}. Check the address (--profile, TEMPORAL_ADDRESS) and that the server is running. For a single machine, \`cpr dev\` starts a server and a worker.`,
    error,
  );
}

/** Extracts the readable part of the SDK's error. */
function reason(message: string): string {
  // The CLI accepts such a certificate, but the worker does not.
  if (message.includes('CaUsedAsEndEntity'))
    return "the server's certificate is a CA certificate; the worker accepts only a leaf certificate signed by a CA";
  const detail = /(?:message|error): "([^"]+)"/.exec(message)?.[1] ?? message;
  return detail.charAt(0).toLowerCase() + detail.slice(1);
}
