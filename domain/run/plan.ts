/** How much harm a wrong step can do. */
export type Risk = 'reversible' | 'irreversible' | 'break-glass';

/**
 * Exactly what will be done, as data: shown to people, approved by its digest, and carried out without changes. It holds no
 * times, counters or process ids, nor anything else that changes while the fault is the same: two looks at one fault must give
 * one digest, otherwise no vote would stay valid.
 */
export interface Plan<Name extends string = string, Pins extends RunPins = RunPins> {
  runbook: Name;
  cluster: string;
  /** The node it acts on; the cluster's name if it acts on none. */
  target: string;
  /** One sentence: why this is done, and not something else. */
  because: string;
  /** So many people must approve it, even where the inventory asks for fewer. */
  votesAtLeast?: number;
  steps: PlanStep[];
  /** What must be seen before the run calls it healed. */
  proof: string[];
  /**
   * What people should know afterwards. A sentence that begins with `Until ` does not apply any more once the run has healed it.
   */
  residualRisk: string[];
  /** What the acts are given: the vote covers it, and nothing is worked out again afterwards. */
  pins: Pins;
}

/** What the plan of every runbook is pinned to. */
export interface RunPins {
  /** Names the run's directories on the nodes. */
  runId: string;
  /** Name and SHA-256 of every script that may run as root on a node, undo included: the vote covers them. */
  scripts: Record<string, string>;
}

export interface PlanStep {
  /** Stable, unique in the plan: `backup`, `restart`. */
  id: string;
  /** What the step does, as a command: `Back up the kubelet's credentials on master-1`. */
  sentence: string;
  target: string;
  changes: Change[];
  risk: Risk;
  /** How it is undone; undefined when it cannot be. */
  undo?: string;
  /** What proves that it worked. */
  proof: string;
  /** After this step an abort can no longer put things back. */
  pointOfNoReturn?: true;
  /** What it means to go on without this step; undefined: it cannot be skipped. */
  skipMeans?: string;
  /** The node script that carries it out, with its SHA-256, so that the approval covers the code too. */
  script?: { name: string; sha256: string };
}

/** How one object or file changes. Holds hashes and descriptions, never contents. */
export interface Change {
  what: string;
  from: string;
  to: string;
}

export function riskOf(plan: Plan): Risk {
  const risks = plan.steps.map((step) => step.risk);
  if (risks.includes('break-glass')) return 'break-glass';
  return risks.includes('irreversible') ? 'irreversible' : 'reversible';
}

/** Throws on the plan of another runbook: no act must ever be given the pins of another runbook. */
export function planOf<P extends Plan>(name: P['runbook'], plan: Plan): P {
  if (plan.runbook !== name) throw new TypeError(`expected a plan of ${name}, got one of ${plan.runbook}`);
  // The cast: the name of the runbook determines the pins.
  return plan as P;
}
