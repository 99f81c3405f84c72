import type { ResolveAction, RunState } from '../run/run.ts';
import type { ApprovalResponse } from './approval.ts';
import type { AuthorFields, RunStatementKind, Statement, Subject } from './signed-fields.ts';

/** The action that a person requests from a run. */
export type Intent =
  | { kind: 'vote'; decision: ApprovalResponse['decision'] }
  | { kind: 'resolveStep'; action: ResolveAction }
  | { kind: 'abort' }
  | { kind: 'supersede' };

/**
 * Builds the statement for an intent. In `signed` mode, the caller must sign it and add `signature`. It includes the
 * cluster name, so to approve an irreversible plan, call this only after the person has typed that name or quoted
 * the plan's digest. Returns undefined if no matching approval request is open or no step is blocked.
 */
export function statementFor(state: RunState, intent: Intent, author: AuthorFields): Statement | undefined {
  const subject = subjectOf(state, intent.kind);
  if (!subject) return undefined;
  if (intent.kind === 'vote')
    return statementOf(subject, { gate: state.gate?.id ?? '', decision: intent.decision }, author);
  if (intent.kind !== 'resolveStep') return statementOf(subject, {}, author);
  const { stepId = '', since = '' } = state.blocked ?? {};
  return statementOf(subject, { stepId, since, action: intent.action }, author);
}

/** Builds a statement of any kind. `own` holds the fields specific to that kind. */
export function statementOf(subject: Subject, own: Record<string, string>, author: AuthorFields): Statement {
  const { by, reason, issued, expires } = author;
  return { ...own, by, reason, ...subject, issued, expires };
}

/** What a statement must currently be bound to. Undefined if the run is not waiting for this kind of statement. */
export function subjectOf(state: RunState, kind: RunStatementKind): Subject | undefined {
  if (kind === 'vote') return state.gate?.subject;
  const nonce = kind === 'resolveStep' ? state.blocked?.nonce : state.nonce;
  if (nonce === undefined) return undefined;
  const { cluster, workflow, firstRun, digest: plan = '' } = state;
  return { kind, cluster, workflow, firstRun, plan, nonce };
}
