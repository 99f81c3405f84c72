import { type Check, good, wrong } from '../../domain/check.ts';
import type { Policy } from '../../domain/run/policy.ts';
import { messageOf } from '../failure.ts';
import type { Notifier } from '../notify/notifier.ts';
import { destinationOf } from '../notify/secret.ts';

/** Checks that the cluster's notifiers are usable on this worker. Sends nothing. */
export async function checkNotifiers(
  { notify: names = [] }: Pick<Policy, 'notify'>,
  notifiers: Record<string, Notifier>,
): Promise<Check[]> {
  if (names.length === 0) return [];
  const faults = await Promise.all(names.map((name) => faultOf(name, notifiers[name])));
  const found = faults.filter((fault) => fault !== undefined);
  return found.length > 0 ? found : [good('notifiers', `Notifiers: ${names.join(', ')}`)];
}

async function faultOf(name: string, notifier: Notifier | undefined): Promise<Check | undefined> {
  try {
    if (!notifier) throw new Error('it is not defined in the inventory');
    await destinationOf(notifier);
    return undefined;
  } catch (error) {
    const remedy = 'Fix the file on the worker, then send a test message with `cpr notify <cluster> --test`.';
    return wrong(`notifier/${name}`, `${name} cannot be notified: ${messageOf(error)}`, remedy);
  }
}
