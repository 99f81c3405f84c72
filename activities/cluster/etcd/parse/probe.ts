import { redact } from '../../../common/redact.ts';
import type { Values } from '../../../connections/node/script-values.ts';

/**
 * The result of one query. A failure has one of these causes:
 * - `member`: the member rejected the request or timed out, as it does without quorum.
 * - `connection`: the connection was refused or reset.
 * - `tls`: the member's certificate was not accepted.
 * - `probe`: the query could not be made, which says nothing about the member.
 */
export type Response = { body: string } | { error: string; cause: 'member' | 'connection' | 'tls' | 'probe' };

export type Query = 'status' | 'members' | 'alarms' | 'read' | 'reach';
export type Responses = Partial<Record<Query, Response>>;

const noCertificate: Response = {
  error: 'this master has no etcd certificate to authenticate with',
  cause: 'probe',
};
const reset: Response = { error: 'the connection was reset', cause: 'connection' };

/** By curl's exit code. */
const curlFailures: Record<string, Response> = {
  7: { error: 'connection refused', cause: 'connection' },
  28: { error: 'timed out', cause: 'member' },
  35: { error: 'the TLS handshake failed', cause: 'connection' },
  55: reset,
  56: reset,
  58: noCertificate,
  60: { error: 'the serving certificate of etcd is expired or not trusted', cause: 'tls' },
  77: noCertificate,
};

/** Parses the output of `member::report_responses` in `shell/lib/etcd/etcd-probe.sh`. */
export function parseProbe(values: Values): Responses {
  const queries = (['status', 'members', 'alarms', 'read'] as const).filter(
    (query) => `member.${query}.code` in values,
  );
  // A health check sends no query from a master without certificates.
  if (queries.length === 0)
    return { status: noCertificate, members: noCertificate, alarms: noCertificate, read: noCertificate };
  const responses: Responses = {};
  for (const query of queries)
    responses[query] = responseOf(values[`member.${query}.code`] ?? '', values[`member.${query}.body`] ?? '');
  const { reach, reachError = 'no response' } = values;
  if (reach !== undefined)
    responses.reach = reach.startsWith('[')
      ? { body: reach }
      : { error: redact(reachError, 300), cause: 'probe' };
  return responses;
}

function responseOf(code: string, body: string): Response {
  const [, status = '', exit = 'unknown'] = /^(\d{3}) exit (\d+)$/.exec(code) ?? [];
  if (exit !== '0') return curlFailures[exit] ?? { error: `curl: exit code ${exit}`, cause: 'probe' };
  if (status === '200') return { body };
  const message = /"message"\s*:\s*"([^"]*)"/.exec(body)?.[1] ?? `HTTP ${status}: ${body}`;
  const isFromMember = status.startsWith('5') || message.includes('not supported for learner');
  return { error: redact(message, 200), cause: isFromMember ? 'member' : 'probe' };
}
