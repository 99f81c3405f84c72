import type { NotifierKind } from '../../domain/notifications/notification.ts';

/** A notification target from the inventory. */
export interface Notifier {
  kind: NotifierKind;
  /** The file with the secret: a webhook URL or a PagerDuty key. Reread for each notification. */
  file: string;
  /** Overrides the default PagerDuty Events API URL. */
  address?: string;
}
