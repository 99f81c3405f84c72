import type { Delivery } from '../../../workflows/messages.ts';
import type { Context, KnownNotifier } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { hostUser } from '../../user-name.ts';
import { renderDeliveries, renderNotifiers } from './render.ts';

/** The worker gives up 30 seconds after it has determined the targets. */
const patienceMs = 75_000;

export async function runNotify(
  context: Context,
  cluster: string,
  { test }: { test?: boolean },
): Promise<ExitCode> {
  await requireKnown(context, cluster);
  const inventory = await context.inventory();
  const named = inventory && (inventory.notifiers?.get(cluster) ?? []);
  return test ? await sendTest(context, cluster, named ?? []) : await show(context, cluster, named);
}

async function show(
  context: Context,
  cluster: string,
  told: readonly KnownNotifier[] | undefined,
): Promise<ExitCode> {
  if (!told)
    throw failure('BadConfiguration', {
      what: 'Cannot list notification targets: there is no inventory on this machine.',
      next: `Run \`cpr notify ${cluster} --test\` to have the worker send a test notification to each of its targets.`,
    });
  // The targets come from the inventory, so they can be listed while Temporal is unreachable.
  const undelivered = await context
    .connect()
    .then((gateway) => gateway.undelivered(cluster))
    .catch(() => undefined);
  const text = () => renderNotifiers(cluster, told, undelivered, context.io.now());
  await printResult(context, { data: { cluster, notifiers: told, undelivered }, text });
  return exitCodes.done;
}

async function sendTest(
  context: Context,
  cluster: string,
  named: readonly KnownNotifier[],
): Promise<ExitCode> {
  const { io } = context;
  const gateway = await connectFor(context, cluster);
  const by = hostUser(io.env);
  const told = await gateway.testNotifiers(cluster, { by, signal: io.signal, timeoutMs: patienceMs });
  const deliveries = [...told, ...named.flatMap((notifier) => missing(notifier, told))];
  const text = () => renderDeliveries(cluster, deliveries, styleOf(context));
  await printResult(context, { data: { cluster, deliveries }, text });
  const isHeard = deliveries.length > 0 && deliveries.every(({ state }) => state === 'arrived');
  return isHeard ? exitCodes.done : exitCodes.error;
}

/** Catches a common mistake: the inventory was edited, but the worker was not restarted. */
function missing({ name, kind }: KnownNotifier, told: readonly Delivery[]): Delivery[] {
  if (told.some((delivery) => delivery.name === name)) return [];
  const because = 'the worker does not have this target; restart the worker with this inventory';
  return [{ name, kind, state: 'failed', because }];
}
