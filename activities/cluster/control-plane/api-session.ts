import { endedByTimeout } from '../../../domain/cluster/cost.ts';
import type { ApiEndpoint } from '../../../domain/cluster/observation.ts';
import { type Reading, unknown } from '../../../domain/cluster/reading.ts';
import { raisedGently } from '../../../lib/time-limits.ts';
import { classify, failure } from '../../common/failure.ts';
import type { Budget } from '../../connections/api/budget.ts';
import { connectTo } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { readVersion } from '../../connections/objects/reads.ts';
import { readingOf, unreadable } from './readings.ts';

/** Per call. A busy API server is slow. */
const CALL_TIMEOUT_MS = 8000;

/**
 * The API connection for one observation. If its first call fails the others are skipped, so that an unreachable API
 * costs only one timeout.
 */
export interface ApiSession {
  /** Undefined when the kubeconfig cannot be used. */
  api: Kubernetes | undefined;
  /** The result of the first call. */
  endpoint: Promise<Reading<ApiEndpoint>>;
  /** Read only enough to detect a problem. */
  isBrief?: boolean;
  /** Read from the API server's watch cache. Fine for display, but never for the final check before a change. */
  fromMemory?: boolean;
}

/** Never throws: an unreachable API yields unknown readings. Close `api` after the observation. */
export async function openApiSession(
  cluster: ClusterConnection,
  transport: NodeTransport,
  budget: Budget,
  signal: AbortSignal,
  { retryEndpoint = false } = {},
): Promise<ApiSession> {
  const source = 'GET /version';
  try {
    const api = await connectTo(cluster, transport, {
      budget,
      signal,
      timeoutMs: CALL_TIMEOUT_MS,
      keep: true,
      retryEndpoint,
    });
    const version = readVersion(api).then(({ gitVersion = '' }) => endpointOf(api, gitVersion));
    return { api, endpoint: readingOf(version, source) };
  } catch (error) {
    return { api: undefined, endpoint: Promise.resolve(unreadable(error, source)) };
  }
}

/** The route in use at the end of the observation. The endpoint may have failed partway through. */
export async function finalEndpoint({ api, endpoint }: ApiSession): Promise<Reading<ApiEndpoint>> {
  const first = await endpoint;
  if (!api || !first.known) return first;
  return { ...first, value: { ...endpointOf(api, first.value.version), clockAheadMs: api.clockOffsetMs() } };
}

function endpointOf(api: Kubernetes, version: string): ApiEndpoint {
  const detour = api.detour();
  return { server: api.server, version, ...(detour && { through: detour }) };
}

/** Unknown if `work` throws or the API is unreachable. */
export async function read<T>(
  session: ApiSession,
  source: string,
  work: (api: Kubernetes) => Promise<T>,
): Promise<Reading<T>> {
  const endpoint = await session.endpoint;
  if (!endpoint.known) return { ...endpoint, source };
  // A known endpoint implies a connection.
  return readingOf(work(session.api!), source);
}

/** Skipped in a brief observation. For data that only adds detail to a problem or is needed to fix it. */
export async function readUnlessBrief<T>(
  session: ApiSession,
  source: string,
  work: (api: Kubernetes) => Promise<T>,
): Promise<Reading<T>> {
  if (session.isBrief) return unknown('skipped because no problem was found', source, 'NotAsked');
  return read(session, source, work);
}

/**
 * Sends each GET once per observation, caching both responses and timeouts. `fromMemory`: data may be a few seconds
 * stale, but is available even if etcd does not respond.
 */
export function withReadCache(api: Kubernetes, { fromMemory }: { fromMemory: boolean }): Kubernetes {
  const responses = new Map<string, Promise<unknown>>();
  function cached<T>(request: unknown[], send: () => Promise<T>): Promise<T> {
    const key = JSON.stringify(request);
    const response = responses.get(key) ?? send();
    responses.set(key, response);
    return response as Promise<T>;
  }
  return {
    ...api,
    get<T>(path: string, query?: Record<string, string>, accept?: string) {
      const params = fromMemory ? { ...query, resourceVersion: '0' } : query;
      return cached([path, params, accept], () => api.get<T>(path, params, accept));
    },
    log: (path, query) => cached([path, query], () => api.log(path, query)),
  };
}

/** An API server that has lost its etcd connection holds requests for a minute, and failover would retry each one. */
const RESPONSE_LIMIT_MS = { first: 4000, later: 500 };

/** For a diagnosis, which reports an unresponsive API instead of waiting for it. */
export function withResponseLimit(api: Kubernetes): Kubernetes {
  let limitMs = RESPONSE_LIMIT_MS.first;
  async function limited<T>(what: string, call: Promise<T>): Promise<T> {
    const waitMs = raisedGently(limitMs);
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, waitMs).unref();
    const response = await Promise.race([call.then((value) => ({ value })), late.promise]).finally(() =>
      clearTimeout(timer),
    );
    if (response) return response.value;
    limitMs = RESPONSE_LIMIT_MS.later;
    throw failure('ApiUnreachable', `${what}: no response within ${waitMs / 1000} s`);
  }
  return {
    ...api,
    get: (path, ...rest) => limited(`GET ${path}`, api.get(path, ...rest)),
    review: (path, body) => limited(`POST ${path}`, api.review(path, body)),
  };
}

/** A signal that also aborts after `withinMs`, and on disposal, which ends calls that nothing waits for anymore. */
export function createDeadline(signal: AbortSignal, withinMs?: number): { signal: AbortSignal } & Disposable {
  const controller = new AbortController();
  const expire = () => controller.abort(classify(new Error(endedByTimeout.cutShort), { reason: 'TimedOut' }));
  const timer = withinMs === undefined ? undefined : setTimeout(expire, withinMs);
  return {
    signal: AbortSignal.any([signal, controller.signal]),
    [Symbol.dispose]() {
      clearTimeout(timer);
      expire();
    },
  };
}
