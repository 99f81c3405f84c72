import type { Delivery } from '../../../workflows/messages.ts';
import type { Context, KnownNotifier } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { hostUser } from '../../user-name.ts';
import { renderDeliveries, renderNotifiers } from './render.ts';

/** The worker gives up 30 seconds after it has determined the targets. */
const TEST_TIMEOUT_MS = 75_000;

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
