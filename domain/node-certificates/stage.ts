import type { Stage } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { NodeCertificateActs } from './acts.ts';
import type { AwaitedCertificates } from './look.ts';
import type { NodeCertificatePins, NodeCertificatePlan } from './pins.ts';

export type NodeCertificateStep = Step<NodeCertificateCase, NodeCertificateStage>;

export interface NodeCertificateCase {
  cluster: string;
  /** The node that the user specified. */
  node?: string;
  pins: NodeCertificatePins;
}

/** The operations available to NodeCertificates steps. */
export interface NodeCertificateStage extends Stage<NodeCertificatePlan, NodeCertificateActs & Looks> {
  memory: NodeCertificateMemory;
}

interface Looks {
  readAwaitedCertificates(input: { cluster: string }): Promise<AwaitedCertificates>;
}

/** State that steps pass to later steps. */
export interface NodeCertificateMemory {
  /** Counts the `approveNodes` calls: each restarts a kubelet at most once. */
  attempt: number;
  /** Nodes that received their certificates. */
  helped: Set<string>;
  /** Nodes that need manual attention, with the reason. */
  left: Map<string, string>;
}

export function newMemory(): NodeCertificateMemory {
  return { attempt: 0, helped: new Set(), left: new Map() };
}
