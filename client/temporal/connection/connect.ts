import { Client, Connection } from '@temporalio/client';
import type { DataConverter } from '@temporalio/common';
import { ifDefined } from '../../../domain/if-defined.ts';
import { withoutProxyOnLoopback } from '../../../lib/loopback.ts';
import type { Site } from '../../../worker/config/site.ts';
import {
  profileName,
  readTemporalProfile,
  type TemporalProfile,
} from '../../../worker/config/temporal-profile.ts';
import type { TlsSettings } from '../../../worker/temporal/tls.ts';
import { failure } from '../../failure.ts';
import type { TemporalTarget } from '../../gateway.ts';
import { hostUser } from '../../user-name.ts';
import { grpcCodes, isGrpcCode } from './errors.ts';

export interface ConnectOptions {
  profile?: string | undefined;
  address?: string | undefined;
  /** Temporal settings from the inventory. */
  site?: Site['temporal'];
  /** Whether `cpr dev` serves this address, in which case using it by default is intended. */
  isDevServer?: (address: string) => Promise<boolean>;
  /** Must match that of the server's workers. */
  dataConverter?: DataConverter;
  env: NodeJS.ProcessEnv;
}

export interface Session {
  client: Client;
  place: TemporalTarget;
  /** Absent if the connection does not use TLS. */
  tls?: TlsSettings;
}

const DEFAULT_ADDRESS = 'localhost:7233';
/** The Web UI of `temporal server start-dev` and `cpr dev`. */
const DEV_WEB_UI = 'http://localhost:8233';
const CONNECT_TIMEOUT_MS = 3000;

/** Connects, or fails within seconds. */
export async function connect(options: ConnectOptions): Promise<Session> {
  const profile = readProfile(options);
  const { connectionOptions, namespace = 'default' } = profile;
  const address = options.address ?? connectionOptions.address ?? DEFAULT_ADDRESS;
  const webUi = webUiOf(options, address);
  const place = {
    address,
    namespace,
    profile: profile.label,
    cli: profile.cli,
    ...(profile.ignored.length > 0 && { ignored: profile.ignored }),
    ...(webUi ? { webUi: webUi.replace(/\/+$/, '') } : {}),
    ...(profile.assumed && !(await options.isDevServer?.(address)) ? { assumed: profile.assumed } : {}),
  };
  const connection = await Connection.connect({
    ...connectionOptions,
    address,
    channelArgs: withoutProxyOnLoopback(address),
    connectTimeout: CONNECT_TIMEOUT_MS,
    // Disable SDK retries: they hide an outage for 20 s, and a retry on a closed connection exits the process before
    // cleanup. `follow` has its own retries.
    interceptors: [],
  }).catch(async (error: unknown) => {
    throw await connectFailure(error, place, profile);
  });
  const client = new Client({
    connection,
    namespace,
    identity: hostUser(options.env),
    ...ifDefined({ dataConverter: options.dataConverter }),
  });
  return { client, place, ...(connectionOptions.tls ? { tls: connectionOptions.tls } : {}) };
}

/** The inventory's Web UI URL applies only to the inventory's server, not to an explicitly specified address. */
function webUiOf({ address: named, site, env }: ConnectOptions, address: string): string | undefined {
  const isOther = Boolean(named || env['TEMPORAL_ADDRESS']);
  const written = isOther ? undefined : site?.webUi;
  return written ?? env['CPR_WEB_UI'] ?? (isDevAddress(address) ? DEV_WEB_UI : undefined);
}

function isDevAddress(address: string): boolean {
  return address === DEFAULT_ADDRESS || address === '127.0.0.1:7233';
}

function readProfile({ site, ...options }: ConnectOptions): TemporalProfile {
  const search = { ...options, inventoryProfile: site?.profile };
  try {
    return readTemporalProfile(search);
  } catch (error) {
    throw failure('BadConfiguration', {
      what: `Cannot use the Temporal profile ${profileName(search)}: ${(error as Error).message}.`,
      next: 'Fix the profile, select a different one with --profile, or specify the server with --address.',
      cause: error,
    });
  }
}

async function connectFailure(error: unknown, { address }: TemporalTarget, profile: TemporalProfile) {
  const where = [
    `${address}, ${profile.label}`,
    ...(profile.assumed ? [profile.assumed] : []),
    ...profile.ignored,
  ].join('; ');
  if (isGrpcCode(error, grpcCodes.unauthenticated, grpcCodes.permissionDenied)) {
    return failure('NotAuthenticated', {
      what: 'Temporal rejected the credentials.',
      where,
      next: 'Check the API key or client certificate in the profile (`temporal config list`), and the namespace it is valid for.',
      cause: error,
    });
  }
  // Imported lazily: only needed after a failure.
  const { findFault } = await import('../../../worker/temporal/connection-errors.ts');
  const fault = await findFault(address, profile.connectionOptions.tls);
  if (fault) {
    return failure(fault.isRefusal ? 'NotAuthenticated' : 'TemporalUnreachable', {
      what: `Cannot connect to Temporal at ${address}: ${fault.reason}.`,
      where,
      next: fault.next,
      cause: error,
    });
  }
  return failure('TemporalUnreachable', {
    what: `Temporal is not responding at ${address}.`,
    where,
    next: 'Check the address (--address, --profile or TEMPORAL_ADDRESS), and that the server is running. For local use, `cpr dev` starts a server and a worker.',
    cause: error,
  });
}
