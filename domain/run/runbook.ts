import type { EtcdObservation } from '../cluster/etcd/observation.ts';
import type { Observation } from '../cluster/observation.ts';
import type { Finding } from '../diagnosis/finding.ts';
import type { Managed } from '../platform/cluster-api.ts';
import type { WithInstallation } from '../platform/installation.ts';
import type { Plan } from './plan.ts';
import type { EtcdPolicy, Policy } from './policy/policy.ts';
import type { PreflightFailure, Refusal } from './refusals.ts';
import type { RecoveryRequest, RequiredFollowUp } from './run.ts';
import type { ScriptedDefinition } from './scripted/definition.ts';
import type { StepDescription } from './step.ts';
import type { Decision } from './verdict.ts';

/**
 * What `defineRunbook` returns. Code that runs, displays or proposes runbooks uses only this interface.
 * `Detail` is the name of `detailActivity`.
 */
export interface Runbook<P extends Plan = Plan, Input extends AnyDecisionInput = never, Detail = string> {
  /** The workflow type, and the heading of the runbook's page in docs/runbooks/. */
  name: P['runbook'];
  /** The command that starts the runbook. `recover` inspects the cluster to choose one. */
  command: 'recover' | 'clean' | 'rescue';
  /** Shown in the Web UI for a run of this runbook. */
  title: string;
  /** Completes "<name> …" in the prompt to start the runbook. */
  purpose: string;
  refusals: Record<string, Refusal>;
  /** The refusal that means "nothing to repair". After a run has observed the fault, it means the fault is gone. */
  healthyRefusal: string;
  /** Checked in order, after the engine's own checks and before `decide`. */
  preflight?: readonly ((observation: NoInfer<Input['observation']>) => PreflightFailure | undefined)[];
  /** Never throws. Runs in the activity `decide<name>`. */
  decide: (input: Input) => Decision<P>;
  /** In the order of the operating procedure. */
  steps: readonly StepDescription[];
  /** The definition from which the engine builds the plan. Set only for scripted runbooks. */
  definition?: ScriptedDefinition;
  /** Advice for resolving any failed step, by error type. */
  advice?: Record<string, string>;
  summary(plan: P): Omit<PlanSummary, 'steps'>;
  /** `kept`: what the run leaves behind, one sentence each. */
  achieved(plan: P, kept: readonly string[]): PlanResult;
  /** Runbook-specific text about aborts. */
  abort?: {
    /** What to check after everything was rolled back. */
    afterRollback: string;
    /** Why an abort is refused after the point of no return. */
    refusal: (target: string) => string;
  };
  /** Describes how the parameters of two plans differ. */
  changedParameters?(before: P, after: P): string[];
  /** An activity that collects a detailed observation for this runbook, passed to `decide` as `closer`. */
  detailActivity?: Detail;
  /**
   * What a run repairs. By default, it is one master. `node`: any one node, including the workers, which the inventory
   * does not list. `cluster`: the whole cluster, or the affected nodes in turn.
   */
  scope?: 'node' | 'cluster';
  installation?: InstallationRules<Input>;
  proposal?: ProposalRules;
}

/** Where the runbook differs from the default checks of how a cluster is installed. */
export interface InstallationRules<Input> {
  /** The runbook is refused if etcd does not run on the masters. */
  needsLocalEtcd?: true;
  /** The runbook also works on a master whose static pod manifests are not understood. */
  ignoresManifests?: true;
  /** The runbook also works if a master has no jq or crictl. */
  ignoresMissingPrograms?: true;
  /**
   * Whether an unfinished upgrade rules out this plan. Must be false if the upgrade cannot continue without the repair.
   */
  yieldsToUpgrade?: (input: Input) => boolean;
}

/** How the health check and `cpr recover` choose the runbook. */
export interface ProposalRules<Input = object> {
  /** Builds the health check's input to `decide`, if that needs more than the standard input. */
  healthCheckInput?: (input: DecisionInput, extra: ExtraObservations) => Input;
  /**
   * Whether a cause that has no remedy belongs to this runbook, so that the runbook's detailed observation should
   * decide.
   */
  explainsRefusal?: (found: { findings: Finding[]; etcd?: unknown }) => boolean;
  /** The health check does not propose the runbook while any of these findings is present. */
  blockedBy?: readonly string[];
}

/** The result of completing the whole plan. */
export interface PlanResult {
  sentence: string;
  owed?: RequiredFollowUp;
  /** A temporary credential, a missing member or another fault remains, so the run is not reported as recovered. */
  serving?: true;
  handOver?: string;
}

export interface DecisionInput<Observed = Observation, Limits = Policy> {
  observation: Observed;
  /** The runbook's detailed observation, if it has one. */
  closer?: unknown;
  request: RecoveryRequest;
  policy: Limits;
  runId: string;
  /** Name and SHA-256 of every node script that the worker would run. */
  scripts: Record<string, string>;
  /** ISO 8601. */
  now: string;
}

/** What the engine needs of every runbook's input. */
export type AnyDecisionInput = DecisionInput<
  WithInstallation & Pick<Observation, 'at' | 'cluster'> & { masters: unknown[] },
  Managed
>;

/** Additional observations from the health check. */
export interface ExtraObservations {
  /** Only set if the etcd members were inspected; otherwise there is no finding for `EtcdRecovery` to repair. */
  etcd?: EtcdObservation;
  etcdPolicy: EtcdPolicy;
  leaseWatched: boolean;
}

/** A short summary of the plan. It is only derived from the plan; the digest covers the plan's own text. */
export interface PlanSummary {
  /** The incident title: "master-1's kubelet had no valid certificate of its own". */
  title: string;
  /** What is wrong, in a sentence or two. */
  problem: string;
  /** What will be done, in one sentence. */
  plan: string;
  /** `plan` in the past tense, shown after completion. */
  done: string;
  /** The disruption while the plan runs. */
  impact: string;
  /** The time of the data that the plan restores. Its age is not in the plan, whose digest must stay the same. */
  restorePoint?: string | undefined;
  /** "Recovered when …". */
  success: string;
  /** What users should do afterwards. */
  afterwards: string;
  /** Step titles, by step ID. */
  steps: Record<string, string>;
}
