import type { TaskOptions } from '../../lib/progress.ts';
import type { Lab } from '../handle.ts';

/** A real-world failure that the lab can reproduce. */
export interface Fault {
  /** As on the command line: `cpr lab break kubelet-anonymous master-1`. */
  name: string;
  /** One-sentence description, also listed in docs/lab.md. */
  sentence: string;
  /** What the user observes. */
  symptom: string;
  /** What `healByForce` does, in one sentence. */
  heal: string;
  /** The fault can also be injected into a worker node. */
  onWorkers?: true;
  /** The fault can be injected only into this node. */
  onlyOn?: string;
  /** The fault affects the whole control plane, whichever node is named. */
  onAllMasters?: true;
  /** Resolves once the symptom appears. Idempotent. */
  break(lab: Lab, node: string, options: FaultOptions): Promise<void>;
  /** Removes the fault without a runbook, and resolves once the node is healthy. Idempotent. */
  healByForce(lab: Lab, node: string, options: FaultOptions): Promise<void>;
}

export type FaultTexts = Pick<Fault, 'name' | 'sentence' | 'symptom'>;

export interface FaultOptions extends TaskOptions {
  /** Also wait until the Node is no longer Ready, which takes about 45 s. */
  untilNodeNotReady?: boolean;
  /** Chooses the mistake of `random-edit`. */
  seed?: number | undefined;
}
