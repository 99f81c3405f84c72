import { ifDefined } from '../if-defined.ts';
import type { Classification, FailureReason } from './failure-reason.ts';
import { classifyReleased } from './released-reasons.ts';

/**
 * One fact about the cluster, or why it could not be read. There are no defaults: "no response" must never be mistaken
 * for "no members".
 */
export type Reading<T> = Known<T> | Unknown;

export interface Known<T> {
  known: true;
  value: T;
  /** How to reproduce the reading: `GET /api/v1/nodes/master-1`, `ssh master-1: systemctl show kubelet`. */
  source: string;
}

export interface Unknown extends Classification {
  known: false;
  /** Why it could not be read: `connection refused`, `Forbidden`, `timed out after 5 s`. */
  why: string;
  source: string;
  /**
   * The error name, if any. `NodeUnreachable`: SSH failed. `OutcomeUnknown`: SSH worked, but the script sent no result.
   * `NotAsked`: skipped, as in a brief observation that found nothing wrong; must not produce a finding.
   */
  cause?: string;
}

export function known<T>(value: T, source: string): Known<T> {
  return { known: true, value, source };
}

export function unknown(
  why: string,
  source: string,
  cause?: string,
  classification?: Classification,
): Unknown {
  return { known: false, why, source, ...ifDefined({ cause }), ...classification };
}

export function classificationOf(reading: Unknown): Classification {
  return reading.reason ? reading : classifyReleased(reading.why);
}

/** Whether the reading is unknown for one of these reasons. */
export function failedWith(reading: Reading<unknown> | undefined, ...reasons: FailureReason[]): boolean {
  if (reading?.known !== false) return false;
  const { reason } = classificationOf(reading);
  return reason !== undefined && reasons.includes(reason);
}

/** The reading for objects that do not exist on this platform. */
export const notOnPlatform = unknown('this platform has none', 'the inventory', 'NotAsked', {
  reason: 'NotOnPlatform',
});

export function isNotOnPlatform(reading: Reading<unknown>): boolean {
  return failedWith(reading, 'NotOnPlatform');
}

/** The value, or undefined if it is unknown. Use only where unknown may be treated as "no". */
export function valueOf<T>(reading: Reading<T> | undefined): T | undefined {
  return reading?.known ? reading.value : undefined;
}

/** Like `valueOf`, but also treats `none` (the cluster has no such objects) as undefined. */
export function existing<T>(reading: Reading<T | 'none'> | undefined): T | undefined {
  const value = valueOf(reading);
  return value === 'none' ? undefined : value;
}

export function isUnauthorized(
  reading: Reading<unknown> | undefined,
): reading is Unknown & { cause: string } {
  return failedWith(reading, 'Unauthorized');
}

/** A one-line fact that supports a decision. */
export interface Evidence {
  fact: string;
  source: string;
  /** The user's timeout ended the observation before this could be read. */
  timedOut?: true;
}

/** A reading as one line of evidence, or why it could not be read. */
export function factOf<T>(reading: Reading<T>, what: string, describe: (value: T) => string): Evidence {
  const text = reading.known ? describe(reading.value) : `could not be read (${reading.why})`;
  return evidenceAbout(reading, `${what}: ${text}`);
}

/** A fact that describes this reading, or why it is unknown. */
export function evidenceAbout(reading: Reading<unknown>, fact: string): Evidence {
  return { fact, source: reading.source, ...(failedWith(reading, 'TimedOut') && { timedOut: true }) };
}

export function evidenceFrom(source: string, facts: readonly string[]): Evidence[] {
  return facts.map((fact) => ({ fact, source }));
}
