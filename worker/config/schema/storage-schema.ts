import { bech32 } from '@scure/base';
import { z } from 'zod';
import { defaultBackupPolicy, type Retention } from '../../../domain/backups/backup.ts';
import { parseDuration } from './duration.ts';
import { directory, duration, file, flag, httpUrl, text } from './site-schema.ts';

/** A cluster's settings for encrypted snapshot copies and backups. */

/** Catches a mistyped public key at load time rather than during a recovery. */
const recipient = z
  .string('expected an age public key (age1…)')
  .refine(isAgeRecipient, 'expected a valid age public key (age1…) without typos');

const keepExamples =
  'a number of copies from 1 to 1000, a duration from 1h to 3650d, or both, such as [28, 30d]';

/** `5` keeps five copies, `30d` all copies of the last 30 days, and `[5, 30d]` those within both limits. */
const keep = z.unknown().transform((written, context): Retention => {
  const limits = [written].flat().map(parseLimit);
  const kept: Retention = Object.assign({}, ...limits);
  if (limits.length === 0 || Object.keys(kept).length < limits.length)
    context.addIssue(`expected ${keepExamples}`);
  return kept;
});

export const bucketName = /^[a-z0-9][\w.-]{1,253}[a-z0-9]$/i;

const s3 = z.strictObject({
  bucket: text.regex(bucketName, 'expected the name of a bucket, without s3:// or a path'),
  prefix: z.string('expected a path within the bucket').transform(asPrefix).default(''),
  endpoint: httpUrl
    .refine((url) => !url.includes('@'), 'expected a URL without a user or password')
    .exactOptional(),
  region: text.exactOptional(),
  credentials: file.exactOptional(),
});

export const storageKeys = {
  snapshots: z.strictObject({ directory, recipient, keep: keep.prefault(5) }).exactOptional(),
  backups: z
    .strictObject({
      every: duration({ min: '1m', max: '30d' }).exactOptional(),
      keep: keep.prefault(defaultBackupPolicy.keep.copies),
      restoreTest: flag.default(defaultBackupPolicy.restoreTest),
      extraRecipients: z
        .array(recipient, 'expected a list of age public keys')
        .max(10, 'expected at most 10 keys')
        .exactOptional(),
      s3: s3.exactOptional(),
    })
    .exactOptional(),
};

export function requireSnapshotsForBackups(written: Record<string, unknown>, context: z.RefinementCtx): void {
  if (written['backups'] === undefined || written['snapshots'] !== undefined || written['simulated']) return;
  const message = 'allowed only with `snapshots`, which has the key that encrypts the backups';
  context.addIssue({ code: 'custom', path: ['backups'], message });
}

/** `/a/b` and `a/b/` both mean the folder `a/b/`. */
export function asPrefix(path: string): string {
  return `${path.replaceAll(/^\/+|\/+$/g, '')}/`.replace(/^\/$/, '');
}

/** Key length by recipient type: X25519, post-quantum (`age-keygen -pq`), and their hardware token variants. */
const recipientBytes: Record<string, number | undefined> = {
  age: 32,
  age1pq: 1216,
  age1tag: 33,
  age1tagpq: 1249,
};

function isAgeRecipient(key: string): boolean {
  const { prefix = '', words = [] } = bech32.decodeUnsafe(key, false) ?? {};
  const isLowerCase = key === key.toLowerCase();
  return isLowerCase && bech32.fromWordsUnsafe(words)?.length === recipientBytes[prefix];
}

function parseLimit(written: unknown): Retention | undefined {
  if (typeof written === 'number')
    return Number.isInteger(written) && written >= 1 && written <= 1000 ? { copies: written } : undefined;
  const forMs = typeof written === 'string' ? parseDuration(written) : undefined;
  const [least, most] = [3_600_000, 3650 * 86_400_000];
  return forMs !== undefined && forMs >= least && forMs <= most ? { forMs } : undefined;
}
