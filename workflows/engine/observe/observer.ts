import type { Activities } from '../../../activities/contract.ts';
import type { ApiEndpoint } from '../../../domain/cluster/observation.ts';
import type { Reading } from '../../../domain/cluster/reading.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { Policy } from '../../../domain/run/policy/policy.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { AnyDecisionInput, Runbook } from '../../../domain/run/runbook.ts';
import type { Proceed, Refuse, Verdict, Wait } from '../../../domain/run/verdict.ts';
import type { ActivityCalls } from '../procedure.ts';

/**
 * What a runbook uses to observe a cluster and decide. In a workflow, each call is an activity. While a plan waits for
 * approval, the worker runs the same code within one activity (`worker/recheck-plan.ts`), so it uses no workflow API.
 */
export interface Observer {
  request: RecoveryRequest;
  /** The run's ID on the nodes. */
  runId: string;
  /** The run in Temporal, in the same form as the owner of an override. */
  owner: { workflow: string; run: string };
  now(): string;
  /** Activities on the cluster's queue. Their `note` is their summary in the Web UI. */
  reads: ActivityCalls;
  recoveryHistory: Activities['recoveryHistory'];
  /** Tells the run what has been read, before the decision. */
  record(settings: Settings, api?: Reading<ApiEndpoint>): void;
  decide<Input extends AnyDecisionInput>(
    runbook: Runbook<Plan, Input>,
    input: NoInfer<Input>,
  ): Promise<Verdict>;
}

export type Settings = Awaited<ReturnType<Activities['readPolicy']>>;

/** Observes once and decides. `memory` is what one observation tells the next. It starts empty, and is small JSON. */
export type Observe<Memory extends object = object> = (
  observer: Observer,
  memory: Memory,
) => Promise<Verdict>;

/** Rereads the policy together with an observation, because the policy may change while a run waits for approval. */
export function readSettings({ reads, request: { cluster } }: Observer): Promise<Settings> {
  return reads.readPolicy({ cluster }, { note: 'Read the policy' });
}

/** The input and the result of the activity `recheckPlan`. */
export interface RecheckPlanInput extends Pick<Observer, 'request' | 'runId'> {
  cluster: string;
  runbook: string;
  memory: object;
  /** While the result is this plan under this policy, the activity repeats itself a few times before it returns. */
  repeatWhile?: { digest: string; policy: Policy };
}

export interface RecheckPlanResult {
  verdict: Pick<Proceed, 'kind' | 'digest'> | Pick<Wait | Refuse, 'kind' | 'reason' | 'because'>;
  policy: Policy;
  memory: object;
}
