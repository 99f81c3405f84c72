export interface NodeRef {
  cluster: string;
  node: string;
}

/** A node, and the run that touches it. `runId` names a directory on the node, so it must be safe in a path. */
export interface RunRef extends NodeRef {
  runId: string;
  /**
   * The approved SHA-256 of each node script (`plan.pins.scripts`). Acts run exactly these texts, also earlier ones that
   * the worker has kept; without the text the act throws `PreconditionFailed` and changes nothing. Absent: not checked.
   */
  scripts?: Record<string, string>;
}

export interface ActResult {
  /** False when it was done already. */
  changed: boolean;
  sentence: string;
  /** Of a step that verifies, for the report: a sentence each. */
  proofs?: string[];
  /** Of a step that verifies: what people should know or do once all is healed. */
  next?: string;
  /** Of a step that gives data up, for the report: a line each. */
  lost?: string[];
}
