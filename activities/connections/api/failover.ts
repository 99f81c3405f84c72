import { sleep } from '../../../lib/wait.ts';
import { messageOf } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';
import { BudgetExceeded } from './budget.ts';
import { fieldsIn } from './kubernetes-errors.ts';
import type { ApiRoute } from './route.ts';
import { anyMediaType, type ApiCall, type ApiResponse, type CallLimits, sendCall } from './send-call.ts';

/** A route to the API through a master, used when the endpoint does not respond. */
export interface FallbackRoute {
  master: string;
  /** Why the endpoint was abandoned. */
  because: string;
}

/** Several routes to one API. The current route is used for as long as it works. */
export interface ApiFailover {
  send(call: ApiCall): Promise<ApiResponse>;
  /** Undefined while the endpoint is used. */
  detour(): FallbackRoute | undefined;
  close(): void;
}

/** After this delay the next route is probed too, while earlier probes continue. */
const HEAD_START_MS = 700;
/** Longer than the SSH connect timeout. */
const PROBE_MS = 6000;
/** One dropped connection does not mean that the endpoint is down. */
const ENDPOINT_PROBES = 2;
const MAX_TRIES = 3;

/**
 * Sends calls over the first route and fails over only if there is no response at all: an API error would be the same
 * on every route. Reads are retried on the new route. A write is sent only once, over a route that has already
 * responded; if its response is lost, the caller reads the object back, and that read fails over.
 */
export function createFailover(
  routes: readonly [ApiRoute, ...ApiRoute[]],
  limits: CallLimits,
  remembered: FallbackRoute | undefined,
  onDetour: (detour: FallbackRoute | undefined) => void = () => {},
): ApiFailover {
  const [endpoint] = routes;
  let current =
    routes.find(({ master }) => master !== undefined && master === remembered?.master) ?? endpoint;
  let because = remembered?.because ?? '';
  let isVerified = false;
  let changing: Promise<void> | undefined;

  async function changeRoute(from: ApiRoute, why: string): Promise<void> {
    // When many calls fail together, the first one finds a route for all of them.
    if (current === from) changing ??= findRoute(from, why).finally(() => (changing = undefined));
    await changing;
  }

  async function findRoute(from: ApiRoute, why: string): Promise<void> {
    isVerified = false;
    const reasons = [`${nameOf(from)}: ${redact(why, 100)}`];
    if (from === endpoint) {
      because = why;
      isVerified = await endpointResponds(endpoint, limits);
      if (isVerified) return;
    }
    const others = routes.filter((route) => route !== from);
    const next = await race(others, limits, reasons);
    limits.signal?.throwIfAborted();
    current = next ?? endpoint;
    onDetour(detour());
    if (!next) throw new Error(`the API is unreachable on all routes: ${reasons.join('; ')}`);
    isVerified = true;
  }

  function detour(): FallbackRoute | undefined {
    return current.master === undefined ? undefined : { master: current.master, because };
  }

  async function sendOver(route: ApiRoute, call: ApiCall): Promise<ApiResponse> {
    const response = await sendCall(route.address, call, limits);
    if (routes.length > 1 && isFromProxy(response, call))
      throw new Error(`HTTP ${response.status} is not a Kubernetes API response`);
    isVerified = true;
    return response;
  }

  /** Probes before a write, so that a write is never the call that discovers a dead route. */
  async function verifyRoute(): Promise<void> {
    if (isVerified || routes.length === 1) return;
    const route = current;
    try {
      await route.probe({ ...limits, timeoutMs: PROBE_MS });
      isVerified = true;
    } catch (error) {
      limits.signal?.throwIfAborted();
      await changeRoute(route, messageOf(error));
    }
  }

  return {
    async send(call) {
      if (call.changes) await verifyRoute();
      for (let tries = 1; ; tries++) {
        const route = current;
        try {
          return await sendOver(route, call);
        } catch (error) {
          limits.signal?.throwIfAborted();
          if (route === current) isVerified = false;
          const isLast = tries === MAX_TRIES || call.changes || call.fromKubelet || routes.length === 1;
          if (isLast || error instanceof BudgetExceeded) throw error;
          await changeRoute(route, reasonOf(error));
        }
      }
    },
    detour,
    close: () => routes.forEach((route) => route.close()),
  };
}

async function endpointResponds(endpoint: ApiRoute, limits: CallLimits): Promise<boolean> {
  for (let probes = 0; probes < ENDPOINT_PROBES; probes++) {
    try {
      await endpoint.probe({ ...limits, timeoutMs: HEAD_START_MS });
      return true;
    } catch {
      limits.signal?.throwIfAborted();
    }
  }
  return false;
}

/** Returns the first route that passes its probe, or undefined. Each route gets a head start on the next. */
async function race(
  routes: readonly ApiRoute[],
  limits: CallLimits,
  reasons: string[],
): Promise<ApiRoute | undefined> {
  const done = new AbortController();
  const signal = limits.signal ? AbortSignal.any([limits.signal, done.signal]) : done.signal;
  const attempts = routes.map(async (route, index) => {
    try {
      if (index > 0) await sleep(index * HEAD_START_MS, signal);
      await route.probe({ ...limits, timeoutMs: PROBE_MS, signal });
      return route;
    } catch (error) {
      reasons.push(`${nameOf(route)}: ${redact(reasonOf(error), 100)}`);
      throw error;
    }
  });
  try {
    return await Promise.any(attempts);
  } catch {
    return undefined;
  } finally {
    done.abort();
    await Promise.allSettled(attempts);
  }
}

/** Detects a response from a load balancer without backends, or a proxy's error page. */
function isFromProxy({ status, text }: ApiResponse, { accept }: ApiCall): boolean {
  if (status >= 300 && status < 500) return false;
  // Avoid parsing large lists twice.
  if (status < 300) return accept !== anyMediaType && !text.trimStart().startsWith('{');
  return fieldsIn(text)['kind'] !== 'Status';
}

function nameOf({ master, address }: ApiRoute): string {
  return master === undefined ? address.url : `through ${master}`;
}

export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError && error.errors.length > 0) return messageOf(error.errors[0]);
  return messageOf(error);
}
