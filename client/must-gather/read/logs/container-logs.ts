import { createErrorLog, type ErrorLog, recordError } from '../../../../activities/cluster/logs/error-log.ts';
import { exitErrorIn } from '../../../../activities/cluster/logs/exit-error.ts';
import { splitTimestamp } from '../../../../activities/cluster/logs/log-line.ts';
import type { Component } from '../../../../domain/cluster/host/programs.ts';
import { keepLast } from './etcd-log.ts';

/** What a diagnosis keeps of the log of a static pod's main container. */
export interface ContainerLog {
  errors: ErrorLog;
  /** The end of the log. Empty if `oc` could not get it. */
  tail: string[];
}

export function createContainerLog(component: Component): ContainerLog {
  return { errors: createErrorLog(component), tail: [] };
}

export function recordContainerLine({ errors, tail }: ContainerLog, line: string): void {
  const { at, text } = splitTimestamp(line);
  recordError(errors, at, text);
  keepLast(tail, line);
}

/** NaN if the log is empty or has no timestamps. */
export function lastLineMs({ tail }: ContainerLog): number {
  return Date.parse(splitTimestamp(tail.at(-1) ?? '').at);
}

export function exitErrorOf({ tail }: ContainerLog): string | undefined {
  return exitErrorIn(tail.map((line) => splitTimestamp(line).text));
}
