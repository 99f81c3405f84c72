import type { OnPlatform } from '../platform/platform.ts';

/** How much damage a step can do if it is wrong. */
export type Risk = 'reversible' | 'irreversible' | 'break-glass';

/**
 * Exactly what a run will do, as data: shown to users, approved by its digest, and executed unchanged. It contains no
 * timestamps, counters, process IDs or other volatile values: two observations of the same fault must produce the same
 * digest, or no approval would stay valid.
 */
export interface Plan<Name extends string = string, Params extends RunParameters = RunParameters> {
  runbook: Name;
  cluster: string;
  /** The node that the plan changes, or the cluster name if there is none. */
  target: string;
  /** One sentence on why this plan was chosen. */
  because: string;
  /** The minimum number of approvals, even if the inventory requires fewer for its risk. */
  votesAtLeast?: number;
  steps: PlanStep[];
  /** The success criteria. */
  proof: string[];
  /** What users should know afterwards. A sentence that starts with `Until ` no longer applies after a recovery. */
  residualRisk: string[];
  /** The plan parameters passed to activities. The approval covers them, and they are never recomputed. */
  pins: Params;
}

/** The plan parameters shared by all runbooks. */
export interface RunParameters extends OnPlatform {
  /** Names the run's directories on the nodes. */
  runId: string;
  /** Name and SHA-256 of every script that may run as root on a node, rollbacks included. The approval covers them. */
  scripts: Record<string, string>;
}

export interface PlanStep {
  /** Stable, unique in the plan: `backup`, `restart`. */
  id: string;
  /** What the step does, in the imperative: `Back up the kubelet's credentials on master-1`. */
  sentence: string;
  target: string;
  changes: Change[];
  risk: Risk;
  /** How the step is rolled back; undefined if it cannot be. */
  undo?: string;
  /** The step's postcondition. */
  proof: string;
  /** After this step, an abort can no longer roll back. */
  pointOfNoReturn?: true;
  /** The consequence of skipping this step; undefined if it cannot be skipped. */
  skipMeans?: string;
  /** The step's node script, with its SHA-256 so that the approval also covers the code. */
  script?: { name: string; sha256: string };
}

/** A change to one object or file. Never contains a secret. */
export interface Change {
  what: string;
  from: string;
  to: string;
  /** The redacted lines that are removed (`-`) and added (`+`). */
  diff?: string[];
}

export function riskOf(plan: Plan | { steps: Pick<PlanStep, 'risk'>[] }): Risk {
  const risks = plan.steps.map((step) => step.risk);
  if (risks.includes('break-glass')) return 'break-glass';
  return risks.includes('irreversible') ? 'irreversible' : 'reversible';
}

/** Throws on another runbook's plan: an activity must never receive another runbook's parameters. */
export function planOf<P extends Plan>(name: P['runbook'], plan: Plan): P {
  if (plan.runbook !== name) throw new TypeError(`expected a plan for ${name}, got one for ${plan.runbook}`);
  // The cast is safe because the runbook name determines the parameter type.
  return plan as P;
}

/** The runbooks that other code refers to by name, such as the remedy of a finding. */
export type RunbookName =
  | 'ConfigurationRepair'
  | 'ConfigurationRollback'
  | 'AddressChange'
  | 'KubeletAuthRecovery'
  | 'NodeCertificates'
  | 'KubeletRestart'
  | 'EtcdSpace'
  | 'EtcdRecovery'
  | 'EtcdQuorumRestore'
  | 'MasterReplacement'
  | 'StaticPodRevision'
  | 'ControlPlaneCertificates'
  | 'ControlPlaneRebuild'
  | 'Cleanup';
