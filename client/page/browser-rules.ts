import type { ApiRequest } from '../triggers/api.ts';
import { Refusal } from './refusal.ts';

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
export const securityHeaders = {
  'content-security-policy': contentSecurityPolicy,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

/**
 * `Host` stops a site that points its own name at this server (DNS rebinding), which matters most on loopback, where
 * there is no sign-in. `Origin` stops a site that makes the user's browser send a request. Another site may link here,
 * because no GET changes anything.
 */
export function requireOwnOrigin({ method, headers }: ApiRequest, origin: URL): void {
  const host = headers.host?.toLowerCase();
  if (host !== origin.host && (origin.port !== '' || host !== `${origin.host}:443`))
    throw new Refusal(421, `The approval page is at ${origin.origin}, not at this address.`);
  if (method === 'GET' || method === 'HEAD') return;
  const { 'sec-fetch-site': site = 'same-origin', 'content-type': type = '' } = headers;
  if (headers.origin !== origin.origin || site !== 'same-origin' || !/^application\/json(;|$)/.test(type))
    throw new Refusal(403, 'This request did not come from the approval page.');
}
