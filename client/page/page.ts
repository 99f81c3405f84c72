import { readFile } from 'node:fs/promises';
import { ifDefined } from '../../domain/if-defined.ts';
import type { Logger } from '../../worker/logger.ts';
import { isFailure } from '../failure.ts';
import { type Api, type ApiRequest, type ApiResponse, statusOf } from '../triggers/api.ts';
import { networkOf, tokenBuckets } from '../triggers/limits.ts';
import { refusalFrom } from '../triggers/refuse.ts';
import { clusterList, latestChecks, showCluster } from './clusters.ts';
import { createAccess } from './passkeys/access.ts';
import { createSessions } from './passkeys/sessions.ts';
import { enroll, signIn, signOut } from './passkeys/sign-in.ts';
import { Refusal } from './refusal.ts';
import { decide, downloadReport, showRun } from './runs.ts';
import { errorView, layout, type View } from './views/layout.ts';
import { enrollView, signInView } from './views/passkeys.ts';
import { RUN_REFRESH_MS } from './views/run.ts';
import type { Answer, PageOptions, Visit } from './visit.ts';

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
  const latestCheck = latestChecks();
  const routes: Route[] = [
    [/^\/$/, { GET: clusterList() }],
    [/^\/clusters\/([^/]+)\/?$/, { GET: showCluster }],
    [/^\/clusters\/([^/]+)\/runs\/([^/]+)$/, { GET: showRun, POST: decide }],
    [/^\/clusters\/([^/]+)\/runs\/([^/]+)\/report\.md$/, { GET: downloadReport }],
    [/^\/sign-in$/, { POST: rateLimited(signIn) }],
    [/^\/sign-out$/, { POST: signOut }],
    [/^\/enroll$/, { GET: enrollView, POST: rateLimited(enroll) }],
    [/^\/assets\/(page\.css|clusters\.css|page\.js|icon\.svg)$/, { GET: asset }],
  ];
  return {
    owns: (path) => /^\/($|(clusters|sign-in|sign-out|enroll|assets)(\/|$))/.test(path),
    isPublic: true,
    userOf: ({ cookie }) => sessions.find(cookie)?.passkey.point.toString('hex'),
    refuse: (problem, sentence) => ({ status: statusOf[problem], headers: securityHeaders, body: sentence }),
    async handle(request, { connect }) {
      const session = sessions.find(request.headers.cookie);
      const visit: Visit = { ...options, request, connect, sessions, access, session, latestCheck };
      const response = await route(routes, visit).catch((error: unknown) => refuse(visit, error));
      const caller = visit.user === undefined ? {} : { caller: `${visit.user} (${request.caller})` };
      // Do not log successful reads, because an open page polls every few seconds.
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
  return 'status' in answer ? answer : document(answer.isFallback ? 503 : 200, answer, visit);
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

/**
 * Returns the error as an HTML document for a link that a user followed, or as plain text for the page's
 * script.
 */
function refuse(visit: Visit, error: unknown): ApiResponse {
  const { status, sentence, because } = explain(error);
  const log = { refused: sentence, ...ifDefined({ because }) };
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

/**
 * Limits sign-in attempts, because each one reads every allowed-signers file and tries every passkey for an
 * unauthenticated caller.
 */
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
