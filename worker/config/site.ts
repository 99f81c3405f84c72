import { resolve } from 'node:path';
import type { Notifier } from '../../activities/notify/notifier.ts';
import { notifierKinds } from '../../domain/notifications/notification.ts';
import type { WrittenSite } from './site-schema.ts';

/** Inventory settings shared by all clusters. Paths are absolute. */
export interface Site {
  temporal?: { profile?: string; webUi?: string };
  notify?: Record<string, Notifier>;
  triggers?: Triggers;
  reports?: { directory: string; git: boolean };
}

type WrittenTriggers = NonNullable<WrittenSite['triggers']>;

/** `fromThisHost`: requests from this host need no credential. */
export type Triggers = Omit<WrittenTriggers, 'callers'> & { callers: Record<string, Caller> };

/** `certificate`: the common name in the subject of a client certificate. */
export type Caller = { token: string } | { certificate: string };

export function toSite({ temporal, notify, triggers, reports }: WrittenSite, baseDir: string): Site {
  const at = (path: string) => resolve(baseDir, path);
  return {
    ...(temporal && { temporal }),
    ...(notify && { notify: mapValues(notify, (written) => toNotifier(written, at)) }),
    ...(triggers && { triggers: toTriggers(triggers, at) }),
    ...(reports && { reports: { ...reports, directory: at(reports.directory) } }),
  };
}

type At = (path: string) => string;

function toNotifier(written: NonNullable<WrittenSite['notify']>[string], at: At): Notifier {
  const kind = notifierKinds.find((each) => written[each] !== undefined)!;
  const { address } = written;
  return { kind, file: at(written[kind]!), ...(address === undefined ? {} : { address }) };
}

function toTriggers({ clientAuthorities, callers, ...written }: WrittenTriggers, at: At): Triggers {
  return {
    ...written,
    certificate: at(written.certificate),
    key: at(written.key),
    ...(clientAuthorities === undefined ? {} : { clientAuthorities: at(clientAuthorities) }),
    callers: mapValues(callers, ({ token, certificate = '' }) =>
      token === undefined ? { certificate } : { token: at(token) },
    ),
  };
}

function mapValues<From, To>(record: Record<string, From>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
