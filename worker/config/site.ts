import { resolve } from 'node:path';
import type { Approvers } from '../../activities/connections/cluster.ts';
import type { Notifier } from '../../activities/engine/notify/notifier.ts';
import { notifierKinds } from '../../domain/notifications/notification.ts';
import type { WrittenSite } from './schema/site-schema.ts';

/** Inventory settings shared by all clusters. Paths are absolute. */
export interface Site {
  temporal?: { profile?: string; webUi?: string };
  notify?: Record<string, Notifier>;
  /** The file with the URL of a dead man's switch. */
  heartbeat?: string;
  triggers?: Triggers;
  /** `url` is an origin. `users` may sign in for the clusters that have no approvers. */
  approvalPage?: { url: string; users?: Approvers };
  reports?: { directory: string; git: boolean };
  /** The modules of custom runbooks. */
  runbooks?: string[];
}

type WrittenTriggers = NonNullable<WrittenSite['triggers']>;

/** `fromThisHost`: requests from this host need no credential. */
export type Triggers = Omit<WrittenTriggers, 'callers'> & { callers: Record<string, Caller> };

/** `certificate`: the common name in the subject of a client certificate. */
export type Caller = { token: string } | { certificate: string };

export function toSite(
  { temporal, notify, heartbeat, triggers, approvalPage, reports, runbooks }: WrittenSite,
  baseDir: string,
): Site {
  const at = (path: string) => resolve(baseDir, path);
  return {
    ...(temporal && { temporal }),
    ...(notify && { notify: mapValues(notify, (written) => toNotifier(written, at)) }),
    ...(heartbeat !== undefined && { heartbeat: at(heartbeat) }),
    ...(triggers && { triggers: toTriggers(triggers, at) }),
    ...(approvalPage && { approvalPage: toApprovalPage(approvalPage, baseDir) }),
    ...(reports && { reports: { ...reports, directory: at(reports.directory) } }),
    ...(runbooks && { runbooks: runbooks.map(at) }),
  };
}

function toApprovalPage(
  written: NonNullable<WrittenSite['approvalPage']>,
  baseDir: string,
): NonNullable<Site['approvalPage']> {
  return { ...written, ...(written.users && { users: toApprovers(written.users, baseDir) }) };
}

export function toApprovers({ allowedSigners, revoked }: Approvers, baseDir: string): Approvers {
  return {
    allowedSigners: resolve(baseDir, allowedSigners),
    ...(revoked === undefined ? {} : { revoked: resolve(baseDir, revoked) }),
  };
}

/** The origins of the inventory's approval page, and of the one that `cpr dev` or the demo serves. */
export function approvalPagesOf({ approvalPage }: Site): string[] {
  return [approvalPage?.url, process.env['CPR_APPROVAL_PAGE']].flatMap((url) => url || []);
}

/** The approval page that notifications link to. */
export function approvalPageOf(site: Site): string | undefined {
  return approvalPagesOf(site)[0];
}

type At = (path: string) => string;

function toNotifier(written: NonNullable<WrittenSite['notify']>[string], at: At): Notifier {
  const kind = notifierKinds.find((each) => written[each] !== undefined)!;
  const { address, minSeverity, escalations } = written;
  return {
    kind,
    file: at(written[kind]!),
    ...(address && { address }),
    ...(minSeverity && { minSeverity }),
    ...(escalations && { escalations }),
  };
}

function toTriggers({ clientAuthorities, callers, ...written }: WrittenTriggers, at: At): Triggers {
  return {
    ...written,
    certificate: at(written.certificate),
    key: at(written.key),
    ...(written.socket === undefined ? {} : { socket: at(written.socket) }),
    ...(clientAuthorities === undefined ? {} : { clientAuthorities: at(clientAuthorities) }),
    callers: mapValues(callers, ({ token, certificate = '' }) =>
      token === undefined ? { certificate } : { token: at(token) },
    ),
  };
}

function mapValues<From, To>(record: Record<string, From>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
