import type { MemberView } from '../../../domain/cluster/etcd/member.ts';
import type { Health } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown } from '../../../domain/cluster/reading.ts';
import { mapReading, parsedReading } from '../../cluster/readings.ts';
import type { Values } from '../../connections/node/script-values.ts';
import { parseAlarms, parseMembers, parseRead, parseStatus } from '../../etcd/parse/etcdctl.ts';
import { redact } from '../../redact.ts';

/**
 * Parses the local etcd member's responses from its JSON gateway. They match etcdctl's output, except that 64-bit
 * numbers are strings. Undefined for older scripts, which do not query the member. Never throws.
 */
export function parseMember(values: Values): MemberView | undefined {
  if (values['member'] === undefined) return undefined;
  const source = `etcd on ${redact(values['nodeName'] ?? '', 253)}`;
  const readResponse = <T>(name: string, parse: (body: string) => T): Reading<T> => {
    const why = requestError(values, name);
    if (why !== undefined) return unknown(why, source);
    return parsedReading(() => parse(values[`member.${name}.body`] ?? ''), source);
  };
  const status = readResponse('status', (body) => parseStatus(`[{"Status":${body}}]`));
  const members = readResponse('members', parseMembers);
  return {
    self: status.known ? mapReading(status, ({ self }) => self) : mapReading(members, ({ self }) => self),
    status: mapReading(status, (value) => value.status),
    members: mapReading(members, (value) => value.members),
    read: readHealth(values, readResponse('read', parseRead)),
    alarms: readResponse('alarms', parseAlarms),
    reach: unknown('other members are queried only in an etcd observation', source),
    ...(values['member.empty'] === 'yes' && { isEmpty: true }),
  };
}

/** Returns why the request failed, or undefined if it succeeded. */
function requestError(values: Values, name: string): string | undefined {
  const [, status = '', exit = ''] = /^(\d{3}) exit (\d+)$/.exec(values[`member.${name}.code`] ?? '') ?? [];
  if (exit === '0')
    return status === '200' ? undefined : errorMessageIn(values[`member.${name}.body`] ?? '', status);
  if (exit === '') return 'this master has no etcd certificate to authenticate with';
  if (exit === '7') return 'connection refused';
  return exit === '28' ? 'no response within 4 s' : `curl: exit code ${exit}`;
}

function errorMessageIn(body: string, status: string): string {
  const message = /"message"\s*:\s*"([^"]*)"/.exec(body)?.[1];
  return redact(message ?? `HTTP ${status}: ${body}`, 200);
}

/** A member without quorum rejects or stalls a linearizable read. If the connection failed, its health is unknown. */
function readHealth(values: Values, read: Reading<unknown>): Reading<Health> {
  if (read.known) return known({ healthy: true, detail: 'responded' }, read.source);
  const code = values['member.read.code'] ?? '';
  return /^000 exit 28$|^5\d\d exit 0$/.test(code)
    ? known({ healthy: false, detail: read.why }, read.source)
    : read;
}
