import { failure } from '../../common/failure.ts';
import { type Budget, createBudget } from './budget.ts';
import { createFailover, type FallbackRoute, reasonOf } from './failover.ts';
import { type ApiTarget, readKubeconfig } from './kubeconfig.ts';
import { errorFromStatus } from './kubernetes-errors.ts';
import { type ApiRoute, endpointRoute, type MasterApi, masterRoute } from './route.ts';
import { anyMediaType, type ApiCall } from './send-call.ts';

/**
 * A client for one cluster's API, in terms of paths and JSON objects.
 *
 * client-node loads the kubeconfig (contexts, exec plugins, certificates, `tls-server-name`) but does not make the
 * calls: a PUT must send back exactly the object that was read, and each call needs its own deadline and its share of
 * the budget.
 *
 * Every call throws `ApiUnreachable` on a timeout, `ApiForbidden` for 401 and 403, an error that matches `isNotFound`
 * or `isConflict`, or `PreconditionFailed` for any other rejection.
 */
export interface Kubernetes {
  /** From the kubeconfig: `https://api.prod-eu-1.example:6443`. */
  readonly server: string;
  /** The master through which the API is reached now. Undefined while the endpoint is used. */
  detour(): FallbackRoute | undefined;
  /** `accept`: requests a different representation, such as a table. */
  get<T>(path: string, query?: Record<string, string>, accept?: string): Promise<T>;
  /** A container's log. */
  log(path: string, query: Record<string, string>): Promise<string>;
  /** Not retried if the response is lost: the caller reads the object back. */
  post<T>(path: string, body: unknown): Promise<T>;
  /** A POST that changes nothing and can be retried like a read. */
  review<T>(path: string, body: unknown): Promise<T>;
  put<T>(path: string, body: unknown): Promise<T>;
  /** A JSON patch (RFC 6902). A failed `test` or a missing path is a conflict. */
  patch<T>(path: string, body: unknown): Promise<T>;
  /** A server-side apply. With `dryRun`, the server returns the result without storing it. */
  apply<T>(path: string, body: unknown, options: { manager: string; dryRun: boolean }): Promise<T>;
  /** `body`: DeleteOptions. */
  delete<T>(path: string, body: unknown): Promise<T>;
  /** How far the API server's clock is ahead of this host's, accurate to one second. */
  clockOffsetMs(): number;
  close(): void;
}

export interface KubernetesOptions {
  kubeconfig: string;
  context?: string | undefined;
  budget?: Budget;
  /** Lets the next observation reuse the connections. Not for writes, because a lost write is not resent. */
  keep?: boolean;
  /** Aborts all open calls. */
  signal?: AbortSignal | undefined;
  /** Per call. */
  timeoutMs?: number;
  /** Fallbacks, tried in this order if the endpoint does not respond. */
  masters?: readonly MasterApi[];
  /** Caches the last fallback route for the next connection. */
  memory?: { recall: () => FallbackRoute | undefined; note: (detour: FallbackRoute | undefined) => void };
}

const CALL_TIMEOUT_MS = 5000;

export async function connectKubernetes(options: KubernetesOptions): Promise<Kubernetes & Disposable> {
  return clientFor(await readKubeconfig(options.kubeconfig, options), options);
}

export function clientFor(
  target: ApiTarget,
  options: Omit<KubernetesOptions, 'kubeconfig'>,
): Kubernetes & Disposable {
  const { budget = createBudget(), signal, timeoutMs = CALL_TIMEOUT_MS, memory } = options;
  const limits = { budget, timeoutMs, signal };
  const failover = createFailover(routesTo(target, options.masters), limits, memory?.recall(), memory?.note);
  let offset = 0;
  async function call<T>(method: string, path: string, body?: unknown, form?: Partial<ApiCall>): Promise<T> {
    const text = await sendForText({ method, path, body, changes: method !== 'GET', ...form });
    return parseJson(text, nameOf(method, path)) as T;
  }

  async function sendForText(sent: ApiCall): Promise<string> {
    const what = nameOf(sent.method, sent.path);
    const response = await failover.send(sent).catch((error: unknown) => {
      signal?.throwIfAborted();
      throw failure('ApiUnreachable', `${what} at ${target.server}: ${reasonOf(error)}`);
    });
    if (response.date !== undefined) offset = response.date - Date.now();
    if (response.status >= 300) throw errorFromStatus(what, response.status, response.text);
    return response.text;
  }

  return {
    server: target.server,
    detour: () => failover.detour(),
    get: (path, query, accept) => call('GET', withQuery(path, query), undefined, { accept }),
    log: (path, query) =>
      sendForText({
        method: 'GET',
        path: withQuery(path, query),
        changes: false,
        accept: anyMediaType,
        fromKubelet: true,
      }),
    post: (path, body) => call('POST', path, body),
    review: (path, body) => call('POST', path, body, { changes: false }),
    put: (path, body) => call('PUT', path, body),
    patch: (path, body) => call('PATCH', path, body),
    apply: (path, body, { manager, dryRun }) => {
      const query = { fieldManager: manager, force: 'true', ...(dryRun && { dryRun: 'All' }) };
      return call('PATCH', withQuery(path, query), body, {
        changes: !dryRun,
        contentType: 'application/apply-patch+yaml',
      });
    },
    delete: (path, body) => call('DELETE', path, body),
    clockOffsetMs: () => offset,
    close: () => failover.close(),
    [Symbol.dispose]: () => failover.close(),
  };
}

function routesTo(target: ApiTarget, masters: readonly MasterApi[] = []): [ApiRoute, ...ApiRoute[]] {
  // Every role in deploy/rbac can read Nodes, and a rejection still counts as a response.
  const probed = `/api/v1/nodes/${encodeURIComponent(masters[0]?.name ?? '')}`;
  return [
    endpointRoute(target, probed, masters.length === 0),
    ...masters.map((master) => masterRoute(target, master, probed)),
  ];
}

function nameOf(method: string, path: string): string {
  return `${method} ${path.split('?')[0]}`;
}

function withQuery(path: string, query: Record<string, string> | undefined): string {
  return query ? `${path}?${new URLSearchParams(query).toString()}` : path;
}

function parseJson(text: string, what: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // A proxy may return 200 with its own page.
    throw failure('ApiUnreachable', `${what}: the response is not JSON: ${text.slice(0, 80)}`);
  }
}
