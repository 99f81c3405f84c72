import type { NotifierKind } from '../../../domain/notifications/notification.ts';
import type { Delivery } from '../../../workflows/messages.ts';
import type { Context, KnownNotifier } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import type { Undelivered } from '../../gateway.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { type Style, wrap } from '../../render/text.ts';
import { renderUndelivered } from '../../render/undelivered.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { hostUser } from '../../user-name.ts';

/** The worker gives up 30 seconds after it has determined the targets. */
const TEST_TIMEOUT_MS = 75_000;

const kinds: Record<NotifierKind, string> = {
  slack: 'Slack',
  teams: 'Teams',
  pagerduty: 'PagerDuty',
  json: 'JSON webhook',
};

const noTargetsMessage = (cluster: string) =>
  `No notification targets are configured for ${cluster}.\n\nSee \`cpr explain notifications\` to set them up.`;

export async function runNotify(
  context: Context,
  cluster: string,
  { test }: { test?: boolean },
): Promise<ExitCode> {
  await requireKnown(context, cluster);
  const inventory = await context.inventory();
  const configured = inventory && (inventory.notifiers?.get(cluster) ?? []);
  return test ? await sendTest(context, cluster, configured ?? []) : await show(context, cluster, configured);
}

async function show(
  context: Context,
  cluster: string,
  targets: readonly KnownNotifier[] | undefined,
): Promise<ExitCode> {
  if (!targets)
    throw failure('BadConfiguration', {
      what: 'Cannot list notification targets: there is no inventory on this machine.',
      next: `Run \`cpr notify ${cluster} --test\` to have the worker send a test notification to each of its targets.`,
    });
  // The targets come from the inventory, so they can be listed while Temporal is unreachable.
  const undelivered = await context
    .connect()
    .then((gateway) => gateway.undelivered(cluster))
    .catch(() => undefined);
  const text = () => renderNotifiers(cluster, targets, undelivered, context.io.now());
  await printResult(context, { data: { cluster, notifiers: targets, undelivered }, text });
  return exitCodes.done;
}

async function sendTest(
  context: Context,
  cluster: string,
  configured: readonly KnownNotifier[],
): Promise<ExitCode> {
  const { io } = context;
  const gateway = await connectFor(context, cluster);
  const by = hostUser(io.env);
  const targets = await gateway.testNotifiers(cluster, { by, signal: io.signal, timeoutMs: TEST_TIMEOUT_MS });
  const deliveries = [...targets, ...configured.flatMap((notifier) => unknownToWorker(notifier, targets))];
  const text = () => renderDeliveries(cluster, deliveries, styleOf(context));
  await printResult(context, { data: { cluster, deliveries }, text });
  const allDelivered = deliveries.length > 0 && deliveries.every(({ state }) => state === 'arrived');
  return allDelivered ? exitCodes.done : exitCodes.error;
}

/** Catches a common mistake: the inventory was edited, but the worker was not restarted. */
function unknownToWorker({ name, kind }: KnownNotifier, targets: readonly Delivery[]): Delivery[] {
  if (targets.some((delivery) => delivery.name === name)) return [];
  const because = 'the worker does not have this target; restart the worker with this inventory';
  return [{ name, kind, state: 'failed', because }];
}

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

function renderDeliveries(cluster: string, deliveries: readonly Delivery[], style: Style): string {
  if (deliveries.length === 0) return noTargetsMessage(cluster);
  const width = longestNameLength(deliveries);
  const failed = deliveries.filter(({ state }) => state === 'failed').length;
  return [
    ...deliveries.map(({ name, kind, state, because }) => {
      const delivered = state !== 'failed';
      const mark = delivered ? style.green('✓') : style.red('✗');
      const kindNote = kind ? ` (${kinds[kind]})` : '';
      const result = delivered ? `test notification delivered${kindNote}` : (because ?? '');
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
