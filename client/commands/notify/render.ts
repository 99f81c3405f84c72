import type { NotifierKind } from '../../../domain/notifications/notification.ts';
import type { Delivery } from '../../../workflows/messages.ts';
import type { KnownNotifier } from '../../context.ts';
import type { Undelivered } from '../../gateway.ts';
import { type Style, wrap } from '../../render/text.ts';
import { renderUndelivered } from '../../render/undelivered.ts';

const kinds: Record<NotifierKind, string> = {
  slack: 'Slack',
  teams: 'Teams',
  pagerduty: 'PagerDuty',
  json: 'JSON webhook',
};

const noTargetsMessage = (cluster: string) =>
  `No notification targets are configured for ${cluster}.\n\nSee \`cpr explain notifications\` to set them up.`;

/** `failed` is undefined if Temporal could not be queried. */
export function renderNotifiers(
  cluster: string,
  notifiers: readonly KnownNotifier[],
  failed: readonly Undelivered[] | undefined,
  now: number,
): string {
  if (notifiers.length === 0) return noTargetsMessage(cluster);
  const width = longestNameLength(notifiers);
  return [
    `Notification targets for ${cluster}:`,
    ...notifiers.map(({ name, kind }) => `  ${name.padEnd(width)}  ${kinds[kind]}`),
    ...(failed === undefined
      ? ['', 'Delivery status is unknown: cannot query Temporal.', 'Run `cpr doctor` to find out why.']
      : []),
    ...(failed?.length ? ['', renderUndelivered(failed, now)] : []),
    '',
    `To send a test notification: \`cpr notify ${cluster} --test\``,
  ].join('\n');
}

export function renderDeliveries(cluster: string, deliveries: readonly Delivery[], style: Style): string {
  if (deliveries.length === 0) return noTargetsMessage(cluster);
  const width = longestNameLength(deliveries);
  const failed = deliveries.filter(({ state }) => state === 'failed').length;
  return [
    ...deliveries.map(({ name, kind, state, because }) => {
      const delivered = state !== 'failed';
      const mark = delivered ? style.green('✓') : style.red('✗');
      const result = delivered
        ? `test notification delivered${kind ? ` (${kinds[kind]})` : ''}`
        : (because ?? '');
      return wrap(result, ' '.repeat(width + 4), undefined, `${mark} ${name.padEnd(width)}  `);
    }),
    '',
    failed === 0
      ? 'Confirm with the on-call engineer that they saw the notification.'
      : `${failed} of ${deliveries.length} deliveries failed. Fix the reported errors and test again.`,
  ].join('\n');
}

function longestNameLength(named: readonly { name: string }[]): number {
  return Math.max(...named.map(({ name }) => name.length));
}
