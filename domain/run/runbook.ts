import type { EtcdObservation } from '../cluster/etcd/observation.ts';
import type { Observation } from '../cluster/observation.ts';
import type { Finding } from '../diagnosis/finding.ts';
import type { EtcdPolicy } from '../etcd-recovery/policy.ts';
import type { Plan } from './plan.ts';
import type { Policy } from './policy.ts';
import type { Refusal } from './refusals.ts';
import type { Owed, RecoveryRequest } from './run.ts';
import type { Step } from './step.ts';
import type { Verdict } from './verdict.ts';

/** Everything about one runbook. The code that runs, shows and proposes runbooks knows nothing else of them. */
export interface Runbook {
  /** Its workflow type, and the heading of its page in docs/runbooks/. */
  name: string;
  /** The command that starts it: `recover` finds by a look which one is needed. */
  command: 'recover' | 'clean';
  /** What the Web UI shows for a run of it. */
  title: string;
  /** Completes "<name> …", for whoever is asked to start it. */
  does: string;
  refusals: Record<string, Refusal>;
  /** The refusal that means "nothing to mend"; once a run has seen the fault, it means that the fault has gone. */
  healthy: string;
  /** Never throws; `digestOf` is SHA-256 of the canonical JSON. Runs as the activity `decide<name>`. */
  decide: (question: never, digestOf: (plan: Plan) => string) => Verdict;
  /** In their order in the operating procedure. */
  steps: readonly Step<never, never>[];
  /** What its steps tell each other as `stage.memory`. Made anew each time a plan is carried out. */
  newMemory?: () => object;
  /** What to know before deciding about a failed step, by the type of its error; whichever step it is. */
  advice?: Record<string, string>;
  summary: (plan: never) => Omit<PlanSummary, 'steps'>;
  /** `kept`: what the run leaves, a sentence each. */
  achieved: (plan: never, kept: readonly string[]) => Achieved;
  /** What is still to be checked after an abort that has put everything back. */
  afterUndo?: string;
  /** Why an abort is refused after the point of no return. */
  whyNoAbort?: (target: string) => string;
  /** How the pins of two plans differ, in words. */
  changedPins?: (before: never, after: never) => string[];
  /** An activity that looks at what only this runbook needs; its answer is `closer` in the question. Absent: the usual look is enough. */
  closerLook?: string;
  /** What the health check passes to `decide`, if that needs more than a `Question`. */
  question?: (asked: Question, more: AlsoSeen) => object;
  /** Whether the refusal of this runbook explains best why none mends what was found. */
  explains?: (found: { findings: Finding[]; etcd?: unknown }) => boolean;
  /** The health check does not propose it while there is one of these findings. */
  notBeside?: readonly string[];
  /** It also mends nodes that the inventory does not name: workers. */
  alsoWorkers?: true;
  /** With several nodes it begins with the first; other runbooks refuse then. */
  oneAfterAnother?: true;
}

/** What is achieved once the whole plan is done. */
export interface Achieved {
  sentence: string;
  owed?: Owed;
  /** It works on a credential that it was lent, or with a member less, so it is not called healed. */
  serving?: true;
  handOver?: string;
}

/** What a runbook decides on. */
export interface Question<Look = Observation, Limits = Policy> {
  observation: Look;
  /** What the runbook's `closerLook` has seen. */
  closer?: unknown;
  request: RecoveryRequest;
  policy: Limits;
  runId: string;
  /** Name and SHA-256 of every node script that the worker would run. */
  scripts: Record<string, string>;
  /** ISO 8601. */
  now: string;
}

/** What the health check has seen besides. */
export interface AlsoSeen {
  /** Only if the members of etcd were looked at: without that there is no finding that `EtcdRecovery` mends. */
  etcd?: EtcdObservation;
  etcdPolicy: EtcdPolicy;
  leaseWatched: boolean;
}

/** The plan in short, for a tired person. It is derived from the plan, whose own texts are approved by its digest. */
export interface PlanSummary {
  /** "master-1's kubelet had no valid certificate of its own": the incident's title. */
  title: string;
  /** What is wrong, in a sentence or two. */
  problem: string;
  /** What will be done, in one sentence. */
  plan: string;
  /** The same in the past tense, once it is done. */
  done: string;
  /** What it disturbs while it runs. */
  impact: string;
  /** "Healed when …". */
  success: string;
  /** What people should do afterwards. */
  afterwards: string;
  /** Each step in a few words, by its id. */
  steps: Record<string, string>;
}
