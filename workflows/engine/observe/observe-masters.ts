import type { ObserveOptions } from '../../../activities/cluster/control-plane/observe-control-plane.ts';
import type { Activities } from '../../../activities/contract.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { DecisionInput, Runbook } from '../../../domain/run/runbook.ts';
import { customReads, outageReads } from '../../../domain/run/scripted/observation.ts';
import { isCustom } from '../../../domain/run/scripted/runbook.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import type { ActivityCalls, StepOptions } from '../procedure.ts';
import { type Observer, readSettings } from './observer.ts';

/** The part of the decision input that the activity `Detail` supplies. */
type Details<Detail> = [Detail] extends [never]
  ? object
  : Detail extends keyof Activities
    ? { closer: Awaited<ReturnType<Activities[Detail]>> }
    : object;

/**
 * The standard observation (every master, its kubelet and the platform), plus the runbook's detailed one, if any. It
 * compiles only if the runbook's decision needs nothing else.
 */
export function observeMasters<Detail extends keyof Activities>(
  runbook: Runbook<Plan, NoInfer<DecisionInput & Details<Detail>>, Detail>,
  inspect = ({ reads, request }: Observer): Promise<NoInfer<Details<Detail>>> =>
    observeDetails(reads, runbook, request),
  options: Pick<ObserveOptions, 'hung'> = {},
): (observer: Observer) => Promise<Verdict> {
  return async (observer) => {
    const { request, runId, reads } = observer;
    const { cluster } = request;
    const more = isCustom(runbook) ? customReads : runbook.definition?.repairsOutage && outageReads;
    const [settings, observation, details] = await Promise.all([
      readSettings(observer),
      reads.observeControlPlane({ cluster, ...more, ...options }, { note: `Observe ${cluster}` }),
      inspect(observer),
    ]);
    observer.record(settings, observation.api);
    const { policy, scripts } = settings;
    const standard: DecisionInput = { observation, request, policy, runId, scripts, now: observer.now() };
    return await observer.decide(runbook, Object.assign(standard, details));
  };
}

/** Runs the runbook's detailed observation, if it has one. */
export async function observeDetails<Detail extends string>(
  reads: ActivityCalls,
  { detailActivity, name }: Runbook<Plan, never, Detail>,
  { cluster, node, hangs }: Parameters<Activities['examineKubelets']>[0],
  timeouts: StepOptions = {},
): Promise<Details<Detail>> {
  // The casts are needed because the compiler cannot narrow `Details`. Every detail activity accepts a subset of the
  // input of `examineKubelets`, so that type represents all of them.
  if (detailActivity === undefined) return {} as Details<Detail>;
  const input = { cluster, ...ifDefined({ node }), ...(hangs && { hangs }) };
  const options = { note: `Inspect ${node ?? cluster} for ${name}`, ...timeouts };
  return { closer: await reads[detailActivity as 'examineKubelets'](input, options) } as Details<Detail>;
}
