import { resolve } from 'node:path';
import type { z } from 'zod';
import type { Notifier } from '../../activities/notify/notifier.ts';
import { notifierKinds } from '../../domain/notifications/notification.ts';
import type { siteKeys } from './site-schema.ts';

/** Inventory settings shared by all clusters. Paths are absolute. */
export interface Site {
  temporal?: { profile?: string; webUi?: string };
  notify?: Record<string, Notifier>;
  triggers?: Triggers;
  reports?: { directory: string; git: boolean };
}

export interface Triggers {
  /** `0.0.0.0:8443` */
  listen: string;
  certificate: string;
  key: string;
  clientAuthorities?: string;
  callers: Record<string, Caller>;
  /** Requests from this host need no credential. */
  fromThisHost: boolean;
}

/** `certificate`: the common name in the subject of a client certificate. */
export type Caller = { token: string } | { certificate: string };

type Written = z.output<z.ZodObject<typeof siteKeys>>;

export function toSite({ temporal, notify, triggers, reports }: Written, baseDir: string): Site {
  const at = (path: string) => resolve(baseDir, path);
  return {
    ...(temporal && { temporal: withoutUndefined(temporal) }),
    ...(notify && { notify: mapValues(notify, (written) => toNotifier(written, at)) }),
    ...(triggers && { triggers: toTriggers(triggers, at) }),
    ...(reports && { reports: { ...reports, directory: at(reports.directory) } }),
  };
}

type At = (path: string) => string;

function toNotifier(written: NonNullable<Written['notify']>[string], at: At): Notifier {
  const kind = notifierKinds.find((each) => written[each] !== undefined)!;
  const { address } = written;
  return { kind, file: at(written[kind]!), ...(address === undefined ? {} : { address }) };
}

function toTriggers(
  { clientAuthorities, callers, ...written }: NonNullable<Written['triggers']>,
  at: At,
): Triggers {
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

function withoutUndefined<T extends object>(written: T): { [Key in keyof T]?: NonNullable<T[Key]> } {
  return Object.fromEntries(Object.entries(written).filter(([, value]) => value !== undefined)) as never;
}
