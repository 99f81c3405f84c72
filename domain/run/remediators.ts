import { fieldsOf } from '../approvals/input.ts';
import type { PlannedRemediator, Remediator } from '../cluster/platform-view.ts';
import { ifDefined } from '../if-defined.ts';
import {
  addAnnotation,
  type JsonPatch,
  pointer,
  removalPatch,
  testResourceVersion,
  valueAt,
} from '../overrides/annotation.ts';

/** How each kind of remediator is paused. All decisions are based on the object as it was read. */

type Kind = Remediator['kind'];

/** The entry that a run writes to the object to pause it. */
function pauseEntry(runId: string): string {
  return `control-plane-recovery run ${runId}`;
}

/** The cpr run that wrote this entry; undefined if it was written externally. */
function runOf(entry: unknown): string | undefined {
  const own = /^control-plane-recovery run ([A-Za-z0-9][A-Za-z0-9.-]{0,62})$/;
  return typeof entry === 'string' ? own.exec(entry)?.[1] : undefined;
}

/** Pauses a MachineHealthCheck, regardless of its value. */
const annotation = 'cluster.x-k8s.io/paused';
const annotations = ['metadata', 'annotations'];
const requests = ['spec', 'pauseRequests'];

export type PauseDecision =
  /** Nothing to do: already paused by this run, or already resumed. */
  | { is: 'so' }
  /** Paused externally, and left that way. */
  | { is: 'theirs'; by: string }
  /** Remediation of these masters has started, and must continue so that it detects when they are healthy. */
  | { is: 'busy'; with: string[] }
  | { is: 'open'; patch: JsonPatch };

/** Which cpr runs paused the remediator, whether it is also paused externally, and which nodes it is remediating. */
export function pausesIn(
  kind: Kind,
  object: unknown,
): Pick<Remediator, 'paused' | 'pausedBy' | 'remediates'> {
  const entries = entriesIn(kind, object);
  const runs = entries.map(runOf).filter((run) => run !== undefined);
  const remediates = remediatedBy(kind, object);
  return {
    paused: runs.length < entries.length,
    ...(runs.length === 0 ? {} : { pausedBy: runs }),
    ...(remediates.length === 0 ? {} : { remediates }),
  };
}

/**
 * The remediators that might act on a master, except those that are only paused externally. Includes those a cpr run
 * left paused: only one recovery runs per cluster, so that run has finished (or is this run before a Reset), and
 * nothing else would resume them.
 */
export function remediatorsToPause(remediators: readonly Remediator[] = []): PlannedRemediator[] {
  return remediators
    .filter(({ coversMasters, paused, pausedBy }) => coversMasters && (!paused || pausedBy !== undefined))
    .map(toParameter);
}

function toParameter({ kind, namespace, name, pausedBy }: Remediator): PlannedRemediator {
  return { kind, namespace, name, ...ifDefined({ pausedBy }) };
}

export function remediatorName({ kind, namespace, name }: Omit<PlannedRemediator, 'pausedBy'>): string {
  return `${kind} ${namespace === '' ? name : `${namespace}/${name}`}`;
}

/** The remediator's current state, as shown in this run's plan. */
export function describePauseState({ pausedBy = [] }: PlannedRemediator, runId: string): string {
  const others = pausedBy.filter((run) => run !== runId);
  if (others.length > 0) return `paused by run ${others.join(' and ')}; taken over if that run has finished`;
  return pausedBy.length > 0 ? 'already paused by this run' : 'active';
}

/**
 * A MachineHealthCheck has a single annotation, which may be set externally; a NodeHealthCheck has a list that anyone
 * can add to. This run replaces the entries of `finishedRuns` with its own, which it removes when it ends.
 */
export function decidePause(
  kind: Kind,
  object: unknown,
  runId: string,
  finishedRuns: ReadonlySet<string> = new Set(),
): PauseDecision {
  const ownEntry = pauseEntry(runId);
  const isFromFinishedRun = (entry: unknown) => finishedRuns.has(runOf(entry) ?? '');
  if (kind === 'NodeHealthCheck') {
    const list = requestsIn(object);
    const remaining = list.filter((entry) => entry !== ownEntry && !isFromFinishedRun(entry));
    if (list.includes(ownEntry) && remaining.length === list.length - 1) return { is: 'so' };
    const path = pointer(requests);
    // The patch tests that the list is unchanged, so that concurrently added entries are not lost.
    const known = Array.isArray(valueAt(object, requests))
      ? [{ op: 'test' as const, path, value: list }]
      : [];
    return {
      is: 'open',
      patch: [testResourceVersion(object), ...known, { op: 'add', path, value: [...remaining, ownEntry] }],
    };
  }
  const found = annotationIn(object);
  if (found === ownEntry) return { is: 'so' };
  if (found !== undefined && !isFromFinishedRun(found)) return { is: 'theirs', by: found };
  return { is: 'open', patch: [testResourceVersion(object), addAnnotation(object, annotation, ownEntry)] };
}

/** Removes only what this run wrote. */
export function decideResume(kind: Kind, object: unknown, runId: string): PauseDecision {
  const ownEntry = pauseEntry(runId);
  if (kind === 'NodeHealthCheck') {
    const list = requestsIn(object);
    const at = list.indexOf(ownEntry);
    if (at < 0) return { is: 'so' };
    // An empty list would have the same effect, but the run must leave nothing behind in the object.
    const removal =
      list.length === 1 ? removalPatch(requests, list) : removalPatch([...requests, String(at)], ownEntry);
    return { is: 'open', patch: [testResourceVersion(object), ...removal] };
  }
  const found = annotationIn(object);
  if (found === undefined) return { is: 'so' };
  if (found !== ownEntry) return { is: 'theirs', by: found };
  return { is: 'open', patch: removalPatch([...annotations, annotation], ownEntry) };
}

function entriesIn(kind: Kind, object: unknown): unknown[] {
  if (kind === 'NodeHealthCheck') return requestsIn(object);
  const found = annotationIn(object);
  return found === undefined ? [] : [found];
}

function annotationIn(object: unknown): string | undefined {
  const value = valueAt(object, [...annotations, annotation]);
  return typeof value === 'string' ? value : undefined;
}

function requestsIn(object: unknown): unknown[] {
  const list = valueAt(object, requests);
  return Array.isArray(list) ? list : [];
}

/**
 * The nodes that a NodeHealthCheck has started to remediate: a list or, in older operators, a map keyed by name. A
 * MachineHealthCheck does not report this; it deletes the Machine.
 */
function remediatedBy(kind: Remediator['kind'], object: unknown): string[] {
  if (kind !== 'NodeHealthCheck') return [];
  const listed = valueAt(object, ['status', 'unhealthyNodes']);
  const started = Array.isArray(listed) ? listed.filter(hasStarted) : [];
  const older = valueAt(object, ['status', 'inFlightRemediations']);
  return [...started.map((node) => valueAt(node, ['name'])), ...Object.keys(older ?? {})].filter(isName);
}

/** Once `conditionsHealthyTimestamp` is set, the remediation is being withdrawn. */
function hasStarted(node: unknown): boolean {
  const { remediations, conditionsHealthyTimestamp } = fieldsOf(node) ?? {};
  return Array.isArray(remediations) && remediations.length > 0 && conditionsHealthyTimestamp === undefined;
}

function isName(name: unknown): name is string {
  return typeof name === 'string' && /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name);
}

/** A remediator that finished cpr runs left paused. */
export interface LeftoverPause extends Omit<PlannedRemediator, 'pausedBy'> {
  /** The run IDs, in the form used on nodes. */
  runs: string[];
}

/** `open`: IDs of the open runs, which will lift their own pauses. */
export function findLeftoverPauses(
  remediators: readonly Remediator[],
  open: readonly string[],
): LeftoverPause[] {
  return remediators
    .map(({ kind, namespace, name, pausedBy = [] }) => {
      return { kind, namespace, name, runs: pausedBy.filter((run) => !open.includes(run)) };
    })
    .filter(({ runs }) => runs.length > 0);
}

export function describePause({ runs, ...remediator }: LeftoverPause): string {
  return `${remediatorName(remediator)}: paused by run ${runs.join(' and ')}`;
}

/** `MachineHealthChecks and NodeHealthChecks`. On a screen, "health checks" would be taken for those of cpr. */
export function kindsOf(remediators: readonly { kind: Kind }[] = []): string {
  return [...new Set(remediators.map(({ kind }) => `${kind}s`))].toSorted().join(' and ');
}
