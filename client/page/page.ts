import { readFile } from 'node:fs/promises';
import type { Logger } from '../../worker/logger.ts';
import { type Fleet, readFleet } from '../commands/status/fleet.ts';
import { byUrgency, healthOf } from '../commands/status/health.ts';
import { isFailure } from '../failure.ts';
import { type Api, type ApiRequest, type ApiResponse, statusOf } from '../triggers/api.ts';
import { networkOf, tokenBuckets } from '../triggers/limits.ts';
import { refusalFrom } from '../triggers/refuse.ts';
import { createAccess } from './passkeys/access.ts';
import { createSessions } from './passkeys/sessions.ts';
import { enroll, signIn, signOut } from './passkeys/sign-in.ts';
import { Refusal } from './refusal.ts';
import { decide, downloadReport, showCluster, showRun } from './runs.ts';
import { clustersView } from './views/clusters.ts';
import { errorView, layout, type View } from './views/layout.ts';
import { enrollView, signInView } from './views/passkeys.ts';
import { RUN_REFRESH_MS } from './views/run.ts';
import { type Answer, type PageOptions, visibleClusters, type Visit } from './visit.ts';

type Handler = (visit: Visit, ...parts: string[]) => Answer | Promise<Answer>;
type Route = [path: RegExp, handlers: { GET?: Handler; POST?: Handler }];

const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ');

/** Sent with every response of the page, including errors. */
const securityHeaders = {
  'content-security-policy': contentSecurityPolicy,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

/** Reading takes at most a tenth of the time, however many people are looking. */
const REUSE_FACTOR = 10;
const MAX_REUSE_MS = 60_000;
/** For this long after it is due, a reading is still shown while the next is under way. */
const GRACE_MS = 30_000;

/** The approval page. Every handler that shows or changes a cluster starts with `admit` or `visibleClusters`. */
export function approvalPage(options: PageOptions, log: Logger): Api {
  const { inventory, origin, now } = options;
  const sessions = createSessions(origin, now);
  const access = createAccess({
    inventory,
    relyingParty: origin.hostname,
    now,
    warn: (text) => log.warn(text),
  });
  const routes: Route[] = [
    [/^\/$/, { GET: clusterList() }],
    [/^\/clusters\/([^/]+)\/?$/, { GET: showCluster }],
    [/^\/clusters\/([^/]+)\/runs\/([^/]+)$/, { GET: showRun, POST: decide }],
    [/^\/clusters\/([^/]+)\/runs\/([^/]+)\/report\.md$/, { GET: downloadReport }],
    [/^\/sign-in$/, { POST: rateLimited(signIn) }],
    [/^\/sign-out$/, { POST: signOut }],
    [/^\/enroll$/, { GET: enrollView, POST: enroll }],
    [/^\/assets\/(page\.css|page\.js|icon\.svg)$/, { GET: asset }],
  ];
  return {
    owns: (path) => /^\/($|(clusters|sign-in|sign-out|enroll|assets)(\/|$))/.test(path),
    isPublic: true,
    refuse: (problem, sentence) => ({ status: statusOf[problem], headers: securityHeaders, body: sentence }),
    async handle(request, { connect }) {
      const session = sessions.find(request.headers.cookie);
      const visit: Visit = { ...options, request, connect, sessions, access, session };
      const response = await route(routes, visit).catch((error: unknown) => refuse(visit, error));
      const caller = visit.user === undefined ? {} : { caller: `${visit.user} (${request.caller})` };
      // An open page asks again every few seconds.
      const isRoutine = request.method !== 'POST' && response.status < 400;
      const headers = { ...securityHeaders, ...response.headers };
      return { ...response, headers, log: { ...response.log, ...caller, isRepeated: isRoutine } };
    },
  };
}

async function route(routes: Route[], visit: Visit): Promise<ApiResponse> {
  const { method, path } = visit.request;
  requireOwnOrigin(visit.request, visit.origin);
  const [pattern, { GET, POST } = {}] = routes.find(([each]) => each.test(path)) ?? [];
  if (!pattern) throw new Refusal(404, 'There is no such page.');
  const handler = method === 'GET' || method === 'HEAD' ? GET : method === 'POST' ? POST : undefined;
  if (!handler) throw new Refusal(405, `This address does not accept ${method}.`);
  const answer = await handler(visit, ...(pattern.exec(path) ?? []).slice(1));
  return 'status' in answer ? answer : document(200, answer, visit);
}

function document(status: number, view: View, { session }: Visit): ApiResponse {
  const headers = { 'content-type': 'text/html; charset=utf-8' };
  return { status, headers, body: layout(view, session !== undefined).markup };
}

const titles: Record<number, string> = {
  403: 'No access',
  404: 'Not found',
  409: 'This run cannot be shown',
  503: 'Not available right now',
};

/** A document for a person who followed a link, and plain text for the script. */
function refuse(visit: Visit, error: unknown): ApiResponse {
  const { status, sentence, because } = explain(error);
  const log = { refused: sentence, ...(because !== undefined && { because }) };
  if (visit.request.method === 'POST' || status === 421) return { status, body: sentence, log };
  if (status === 401) return { ...document(status, signInView(), visit), log };
  const retryMs = status === 503 ? RUN_REFRESH_MS : undefined;
  return { ...document(status, errorView(titles[status] ?? 'Refused', sentence, retryMs), visit), log };
}

function explain(error: unknown): { status: number; sentence: string; because?: string } {
  if (error instanceof Refusal) return { status: error.status, sentence: error.message };
  const { problem, sentence, because } = refusalFrom(error);
  const isUnreadable = isFailure(error, 'RunFailed');
  return isUnreadable
    ? { status: 409, sentence: error.message, because }
    : { status: statusOf[problem], sentence, because };
}

/** A sign-in reads every allowed-signers file and tries every passkey, for a caller who is not yet known. */
function rateLimited(handler: Handler): Handler {
  const take = tokenBuckets({ burst: 40, perSecond: 2 });
  return (visit) => {
    if (take(networkOf(visit.request.caller)) === 'taken') return handler(visit);
    throw new Refusal(429, 'Too many sign-ins from your address. Try again in a few seconds.');
  };
}

const assetTypes: Record<string, string> = { css: 'text/css', js: 'text/javascript', svg: 'image/svg+xml' };

async function asset(_visit: Visit, name: string): Promise<ApiResponse> {
  const headers = { 'content-type': `${assetTypes[name.split('.')[1] ?? '']}; charset=utf-8` };
  return { status: 200, headers, body: await readFile(new URL(`assets/${name}`, import.meta.url), 'utf8') };
}

/**
 * `Host` stops a site that points its own name at this server (DNS rebinding), which matters most on loopback, where
 * there is no sign-in. `Origin` stops a site that makes the user's browser send a request. Another site may link here,
 * because no GET changes anything.
 */
function requireOwnOrigin({ method, headers }: ApiRequest, origin: URL): void {
  const host = headers.host?.toLowerCase();
  if (host !== origin.host && (origin.port !== '' || host !== `${origin.host}:443`))
    throw new Refusal(421, `The approval page is at ${origin.origin}, not at this address.`);
  if (method === 'GET' || method === 'HEAD') return;
  const { 'sec-fetch-site': site = 'same-origin', 'content-type': type = '' } = headers;
  if (headers.origin !== origin.origin || site !== 'same-origin' || !/^application\/json(;|$)/.test(type))
    throw new Refusal(403, 'This request did not come from the approval page.');
}

type Reading = Fleet & { at: number; reuseUntil: number };

/** Returns the handler of the list. All visitors share one reading of the fleet, which takes calls for each cluster. */
function clusterList(): (visit: Visit) => Promise<View> {
  let latest: Reading | undefined;
  let reading: Promise<Reading> | undefined;

  async function read({ connect, inventory, now }: Visit): Promise<Reading> {
    const at = now();
    const fleet = await readFleet(await connect(), Object.keys(inventory.clusters));
    latest = { ...fleet, at, reuseUntil: now() + Math.min(MAX_REUSE_MS, REUSE_FACTOR * (now() - at)) };
    return latest;
  }

  async function current(visit: Visit): Promise<Reading> {
    if (latest && visit.now() < latest.reuseUntil) return latest;
    reading ??= read(visit).finally(() => (reading = undefined));
    const isSlow = latest && latest.reuseUntil - latest.at > REUSE_FACTOR * 1000;
    if (!latest || !isSlow || visit.now() > latest.reuseUntil + GRACE_MS) return reading;
    // If this fails for longer than the grace period, the visitor gets the error.
    reading.catch(() => {});
    return latest;
  }

  return async (visit) => {
    const visible = await visibleClusters(visit);
    const { clusters, missing, at } = await current(visit);
    const rows = clusters
      .filter(({ cluster }) => visible.has(cluster))
      .map((status) => Object.assign(healthOf(status, visit.now()), status))
      .sort(byUrgency);
    // The reasons can name hosts, and clusters that the visitor may not see.
    return clustersView({ rows, isIncomplete: missing.length > 0, at }, visit.request.query);
  };
}
