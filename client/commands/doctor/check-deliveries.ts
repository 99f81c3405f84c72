import { type Check, warning, wrong } from '../../../domain/check.ts';
import type { Gateway } from '../../gateway.ts';
import { formatAge } from '../../render/time.ts';
import { describeFailure, recentFailures } from '../../render/undelivered.ts';
import { checkFromError } from './check-site.ts';

/** One check for each notification target that has recently failed. */
export async function checkDeliveries(
  gateway: Gateway,
  cluster: string | undefined,
  now: number,
): Promise<Check[]> {
  try {
    return recentFailures(await gateway.undelivered(cluster), now).map((failed) =>
      (failed.retrying ? wrong : warning)(
        `delivery/${failed.target}`,
        `${formatAge(failed.at, now)} ago: ${describeFailure(failed)}`,
        `Fix the cause, then run \`cpr notify ${failed.cluster} --test\`. Check \`cpr status\` for anything that was missed.`,
      ),
    );
  } catch (error) {
    return [checkFromError('delivery', error)];
  }
}
