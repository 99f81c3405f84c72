import { cutMiddle } from '../../domain/text.ts';

/** Patterns that match only secrets. */
const certainSecrets = [
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  // JSON Web Tokens: service account tokens, complete or truncated.
  /\beyJ[\w-]{8,}(\.[\w-]*){0,2}/g,
];
const secrets = [
  ...certainSecrets,
  // kubeadm-style bootstrap tokens.
  /\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g,
  /\b(Bearer|Basic)\s+(?!token\b[^-.])[\w~+/.=-]+/gi,
  // OpenShift OAuth tokens.
  /\bsha256~[\w-]{20,}/g,
  // The password in a URL.
  /(:\/\/[^\s:/@]{1,200}:)[^\s/@]{1,200}(?=@)/g,
  // The lookahead preserves HTTP statuses, as in `POST …/serviceaccounts/cpr/token: 403 …`.
  /((?:token|password|passwd|client[-_]?secret|(?:api|access|secret)[-_]?key|client-key-data)(?:"\s*[:=]\s*"|\s*[:=]\s*"?))(?!\d{3} )[^\s",}]+/gi,
  // A base64 blob: no legitimate word is this long.
  /[A-Za-z0-9+/=_-]{200,}/g,
];

// eslint-disable-next-line no-control-regex -- the pattern matches terminal escape sequences
const terminalSequences = /\u001B(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001B]*(?:\u0007|\u001B\\)?|.)/g;
const controlCharacters = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu;

/** Makes external text safe to display: no credentials or control characters, one line, at most `max` characters. */
export function redact(text: string, max = 400): string {
  return shorten(text, max, secrets);
}

function shorten(text: string, max: number, patterns: RegExp[]): string {
  let shown = text.slice(0, 100_000).replace(terminalSequences, '');
  for (const secret of patterns) shown = shown.replace(secret, (_, kept) => `${label(kept)}[redacted]`);
  shown = shown.replace(controlCharacters, ' ').replace(/ {2,}/g, ' ').trim();
  return cutMiddle(shown, max);
}

/** Keeps the name before a secret: `token: [redacted]`. */
function label(kept: unknown): string {
  return typeof kept === 'string' && /[:=]/.test(kept) ? kept : '';
}

/**
 * For text that is compared with other text. Modified text is marked, so that a name with a control character or a
 * trailing space never equals the expected one. Only unambiguous secrets are removed: `master.openshiftcluster` looks
 * like a bootstrap token but is a node name.
 */
export function verbatim(text: string, max = 400): string {
  const shown = shorten(text, max, certainSecrets);
  return shown === text ? text : `(altered) ${shown}`;
}
