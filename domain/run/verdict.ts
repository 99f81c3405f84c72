import type { Evidence } from '../cluster/reading.ts';
import { asSentence } from '../text.ts';
import type { Plan } from './plan.ts';

/** The decision for one observation. A refusal is also a result, with its own evidence. */
export type Verdict<P extends Plan = Plan> = (Proceed<P> | Wait | Refuse) & {
  /** Set if a custom runbook declares it. It is not in the plan, because a refused run notifies too. */
  severity?: RunSeverity;
};

export const runSeverities = ['info', 'warning', 'critical'] as const;
export type RunSeverity = (typeof runSeverities)[number];

/** A runbook's own verdict. The engine adds the digest. */
export type Decision<P extends Plan = Plan> = Omit<Proceed<P>, 'digest'> | Wait | Refuse;

export interface Proceed<P extends Plan = Plan> {
  kind: 'proceed';
  plan: P;
  /** SHA-256 over the plan's canonical JSON (RFC 8785), hexadecimal. */
  digest: string;
  because: string;
  evidence: Evidence[];
}

export interface Wait {
  kind: 'wait';
  reason: string;
  /** What the run is waiting for, as shown to users. */
  because: string;
  /** When the wait ends if nothing changes, ISO 8601. Absent if it has no fixed length. */
  until?: string;
  evidence: Evidence[];
}

export interface Refuse {
  kind: 'refuse';
  /** A key of the runbook's refusals, or of `commonRefusals`. */
  reason: string;
  because: string;
  evidence: Evidence[];
  /** What the user should do instead. */
  handOver: string;
}

/** Pass `because` without a final period. */
export function wait(reason: string, because: string, evidence: Evidence[], untilMs?: number): Wait {
  const end = untilMs === undefined ? {} : { until: new Date(untilMs).toISOString() };
  return { kind: 'wait', reason, because: asSentence(because), evidence, ...end };
}

export function propose<P extends Plan>(plan: P, evidence: Evidence[]): Decision<P> {
  return { kind: 'proceed', plan, because: plan.because, evidence };
}
