import { readFile } from 'node:fs/promises';
import type { Audience } from '../../../domain/notifications/notification.ts';
import { failure } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';

/** A notification target from the inventory. */
export interface Notifier extends Audience {
  /** The file with the secret: a webhook URL or a PagerDuty key. Reread for each notification. */
  file: string;
  /** Overrides the default PagerDuty Events API URL. */
  address?: string;
}

const pagerDuty = 'https://events.pagerduty.com/v2/enqueue';

/** A notifier's secret and target URL. Neither may appear in an error message. */
interface Destination {
  secret: string;
  url: URL;
}

/** Rereads the file each time, so that a fix takes effect immediately. */
export async function destinationOf({ kind, file, address }: Notifier): Promise<Destination> {
  const secret = await readFile(file, 'utf8').then(
    (text) => text.trim(),
    ({ code = 'error' }: NodeJS.ErrnoException) => {
      throw failure('NotifierUnreachable', `the worker cannot read ${file} (${code})`);
    },
  );
  if (kind === 'pagerduty') {
    if (/^[\w+/=-]+$/.test(secret)) return { secret, url: new URL(address ?? pagerDuty) };
    throw failure('NotifierUnreachable', `${file} must contain only a PagerDuty integration key`);
  }
  if (/^https?:\/\/\S+$/.test(secret) && URL.canParse(secret)) return { secret, url: new URL(secret) };
  throw failure('NotifierUnreachable', `${file} must contain only the webhook URL`);
}

/** Returns the service's error text, or an empty string if it contains part of the secret. */
export function withoutSecret(body: string, { secret }: Pick<Destination, 'secret'>): string {
  const text = body.toLowerCase();
  const parts = secret.toLowerCase().split(/[^a-z0-9]+/);
  const repeats = parts.some((part) => part.length >= 6 && text.includes(part));
  return repeats ? '' : redact(body, 200);
}
