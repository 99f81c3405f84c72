import type { Health } from '../../../domain/cluster/health.ts';
import {
  type AdmissionProbe,
  type Connection,
  type HostState,
  subjects,
  type WriteProbe,
} from '../../../domain/cluster/host/host.ts';
import { raised } from '../../../lib/time-limits.ts';
import { redact, verbatim } from '../../common/redact.ts';
import { fieldsIn } from '../../connections/api/kubernetes-errors.ts';
import { count, numbered, requireValue, type Values } from '../../connections/node/script-values.ts';

type Probes = Pick<
  HostState,
  'health' | 'failingReadyChecks' | 'localRead' | 'write' | 'unauthorized' | 'connections' | 'admission'
>;

/** Parses the results of `lib/control-plane/host-probes.sh`. */
export function parseProbes(values: Values): Probes {
  const unauthorized = subjects.filter((name) => isDenial(values[`access.${name}.body`] ?? ''));
  return {
    health: {
      'kube-controller-manager': healthOf(responseOf(values, 'controller')),
      'kube-scheduler': healthOf(responseOf(values, 'scheduler')),
    },
    failingReadyChecks: failingChecksIn(responseOf(values, 'readyz').body),
    ...(values['read.code'] !== undefined && localReadOf(responseOf(values, 'read'))),
    ...(values['write.code'] !== undefined && { write: writeOf(responseOf(values, 'write')) }),
    ...(unauthorized.length > 0 && { unauthorized }),
    connections: numbered(values, 'peer').map((key) => parseConnection(values, key)),
    admission: ['default', 'kube-system']
      .filter((_, index) => values[`admission.${index}.code`] !== undefined)
      .map((namespace, index) => admissionOf(namespace, responseOf(values, `admission.${index}`))),
  };
}

interface ProbeResponse {
  /** Zero if there was no response. */
  status: number;
  /** curl's exit code. */
  exit: number;
  body: string;
}

/** `tls`: the handshake failed, the server's certificate is not trusted, or the server rejected the client's. */
const curlExit = { refused: 7, timedOut: 28, tls: [35, 51, 56, 60] };

function responseOf(values: Values, key: string): ProbeResponse {
  const code = requireValue(values, `${key}.code`);
  const [, status, exit] = /^(\d{3}) exit (\d{1,3})$/.exec(code) ?? [];
  if (status === undefined)
    throw new Error(`${key}.code: expected an HTTP status, got '${redact(code, 40)}'`);
  return { status: Number(status), exit: Number(exit), body: values[`${key}.body`] ?? '' };
}

function failingChecksIn(body: string): string[] {
  return [...body.matchAll(/^\[-\](\S+) failed/gm)].map(([, name = '']) => redact(name, 80));
}

/** A server that requires authentication for its health endpoint is at least responding. */
function healthOf({ status, exit, body }: ProbeResponse): Health {
  if (status > 0 && status < 500) return { healthy: true, detail: 'ok' };
  if (status > 0)
    return { healthy: false, detail: `HTTP ${status}: ${failingChecksIn(body).join(', ')} failed` };
  if (exit === curlExit.refused) return { healthy: false, detail: 'connection refused' };
  return {
    healthy: false,
    detail: exit === curlExit.timedOut ? `no response within ${raised(3)} s` : `curl: exit code ${exit}`,
  };
}

/**
 * Judges a read of the master's Node from its own API server. No response is inconclusive, because the master may only
 * be busy. A 404 counts as healthy, because the server did answer.
 */
function localReadOf({ status, body }: ProbeResponse): Pick<Probes, 'localRead'> {
  if (status === 0) return {};
  if (status === 200 || status === 404) return { localRead: { healthy: true, detail: 'ok' } };
  const { message } = fieldsIn(body);
  return {
    localRead: {
      healthy: false,
      detail: redact(`${status} ${typeof message === 'string' ? message : body}`, 400),
    },
  };
}

function writeOf({ status, body }: ProbeResponse): WriteProbe {
  const { message: written } = fieldsIn(body);
  const message = redact(typeof written === 'string' ? written : `HTTP ${status}`, 400);
  if (status === 409 || status === 201) return { outcome: 'works', message: '' };
  if (status === 0) return { outcome: 'timed out', message: `no response within ${raised(3)} s` };
  if (status >= 500 && /etcdserver: (?!request timed out|leader changed|no leader)/.test(message))
    return { outcome: 'failed', message };
  return { outcome: status === 403 && !message.includes(' cannot create ') ? 'denied' : 'unknown', message };
}

/** Only the response to a SubjectAccessReview has this field, so a failed request is not a denial. */
function isDenial(body: string): boolean {
  return /"allowed":\s*false/.test(body);
}

function admissionOf(namespace: string, { status, exit, body }: ProbeResponse): AdmissionProbe {
  const { message: written } = fieldsIn(body);
  const message = redact(typeof written === 'string' ? written : '', 600);
  if (status === 201) return { namespace, outcome: 'admitted', message };
  if (exit === curlExit.timedOut)
    return { namespace, outcome: 'timed out', message: `no response within ${raised(3)} s` };
  if (message.includes('failed calling webhook')) return { namespace, outcome: 'failed', message };
  // 401, 429 and 5xx come from other stages of the request, as does a denial by the authorizer.
  const isDenied =
    [400, 403, 422].includes(status) && !/ cannot create resource |not yet ready/.test(message);
  return { namespace, outcome: isDenied ? 'denied' : 'unknown', message: message || `HTTP ${status}` };
}

/** A retry prints curl's error, then the HTTP status and the time until TCP connected, which is zero if it did not. */
function parseConnection(values: Values, key: string): Connection {
  const [name = '', port = ''] = requireValue(values, key).split(' ');
  const target = { to: verbatim(name, 253), port: count(port, key) };
  const retry = values[`${key}.retry`] ?? '';
  const [, exit, error = ''] = /^curl: \((\d+)\) (.*)/m.exec(retry) ?? [];
  const [, connectSeconds] = /^000 ([\d.]+)/m.exec(retry) ?? [];
  if (exit === undefined || connectSeconds === undefined) return target;
  const kind = failureKindOf(Number(exit), error, Number(connectSeconds) > 0);
  if (!kind) return target;
  return { ...target, failure: { kind, error: redact(describeFailure(kind, error), 200) } };
}

type FailureKind = NonNullable<Connection['failure']>['kind'];

function failureKindOf(exit: number, error: string, isConnected: boolean): FailureKind | undefined {
  if (exit === curlExit.timedOut) return isConnected ? 'stalled' : 'unreachable';
  if (exit === curlExit.refused) return /No route|nreachable/.test(error) ? 'unreachable' : 'refused';
  return curlExit.tls.includes(exit) ? 'tls' : undefined;
}

/** Recent versions of curl do not say why a connection failed immediately. */
function describeFailure(kind: FailureKind, error: string): string {
  return kind === 'refused'
    ? error.replace(/Could(n't| not) connect to server/, 'connection refused or no route to host')
    : error;
}
