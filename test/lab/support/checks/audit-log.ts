import { AUDIT_DIR } from '../../../../lab/cluster/node-files/paths.ts';
import type { Lab } from '../../../../lab/lab.ts';

interface AuditFilter {
  /** Exact user name: `system:serviceaccount:control-plane-recovery:cpr`. */
  user?: string;
  /** ISO 8601; compared as time. */
  since?: string;
}

/** Audit events from all masters' API servers, oldest first. */
export async function auditEvents(lab: Lab, { user, since }: AuditFilter = {}): Promise<AuditEvent[]> {
  // The shell glob includes rotated logs. A missing file counts as empty.
  const script = user === undefined ? 'cat "$1"/*.log' : 'cat "$1"/*.log | grep -F -- "$2"';
  const perMaster = await Promise.all(
    lab.masters.map(async (master) => {
      const { stdout } = await lab.sh(master, ['sh', '-c', script, 'sh', AUDIT_DIR, user ?? '']);
      return parseAuditLog(stdout, master);
    }),
  );
  const from = since === undefined ? 0 : Date.parse(since);
  return perMaster
    .flat()
    .filter((event) => user === undefined || event.user === user)
    .filter((event) => Date.parse(event.receivedAt) >= from)
    .toSorted((a, b) => a.receivedAt.localeCompare(b.receivedAt));
}

/** The audit event fields that lab tests use. */
export interface AuditEvent {
  auditID: string;
  /** The master whose API server wrote it. */
  master: string;
  verb: string;
  user: string;
  requestURI: string;
  /** Object reference; empty strings if the request has none. */
  resource: string;
  subresource: string;
  namespace: string;
  name: string;
  /** HTTP status. */
  code: number;
  /** ISO 8601, with microseconds. */
  receivedAt: string;
}

interface RawEvent {
  auditID: string;
  verb: string;
  requestURI: string;
  user?: { username?: string };
  objectRef?: { resource?: string; subresource?: string; namespace?: string; name?: string };
  responseStatus?: { code?: number };
  requestReceivedTimestamp: string;
}

/** Parses one master's audit log, ignoring an incomplete last line. */
export function parseAuditLog(text: string, master: string): AuditEvent[] {
  const lines = text
    .slice(0, text.lastIndexOf('\n') + 1)
    .split('\n')
    .filter(Boolean);
  return lines.map((line) => readEvent(JSON.parse(line) as RawEvent, master));
}

function readEvent(raw: RawEvent, master: string): AuditEvent {
  const { resource = '', subresource = '', namespace = '', name = '' } = raw.objectRef ?? {};
  return {
    auditID: raw.auditID,
    master,
    verb: raw.verb,
    user: raw.user?.username ?? '',
    requestURI: raw.requestURI,
    resource,
    subresource,
    namespace,
    name,
    code: raw.responseStatus?.code ?? 0,
    receivedAt: raw.requestReceivedTimestamp,
  };
}
