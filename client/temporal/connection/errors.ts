import type { ApplicationFailure } from '@temporalio/common';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import { CommandFailure, failure } from '../../failure.ts';
import type { TemporalTarget } from '../../gateway.ts';
import { describeTarget } from '../../render/temporal-target.ts';

/** The codes of https://grpc.io/docs/guides/status-codes that Temporal's frontend uses. */
export const grpcCodes = {
  cancelled: 1,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  unavailable: 14,
  unauthenticated: 16,
} as const;

/** The attempted operation, for error messages. */
interface Attempt {
  place: TemporalTarget;
  cluster: string;
  /** Completes "could not …": `query the state of recovery/lab`. */
  doing: string;
  /** Set for a query or an update. Any other call is answered by the server alone. */
  needsWorker?: boolean;
}

/**
 * Converts a Temporal error into a command failure. Matches by name and code: importing the error classes takes a
 * quarter of a second, and `instanceof` fails if a package is installed twice.
 */
export function translate(error: unknown, attempt: Attempt): Error {
  if (error instanceof CommandFailure) return error;
  const known = translateName(error, attempt) ?? translateCode(error, attempt);
  if (known) return failure(known.code, { ...known.text, cause: error });
  return error instanceof Error ? error : new Error(String(error));
}

function translateName(error: unknown, attempt: Attempt): CommandFailure | undefined {
  const { name = '', cause } = (error ?? {}) as { name?: string; cause?: unknown };
  if (name === 'WorkflowUpdateFailedError') return refusedByRun(cause);
  if (name === 'WorkflowFailedError') return runFailed(cause, attempt);
  if (name === 'WorkflowNotFoundError') return noRecovery(attempt);
  if (name === 'NamespaceNotFoundError') return noNamespace(attempt);
  if (name === 'ScheduleNotFoundError') return noSchedule(attempt);
  if (name === 'QueryNotRegisteredError') return versionMismatch(attempt, error);
  if (name === 'WorkflowUpdateRPCTimeoutOrCancelledError') return noResponse(attempt);
  return undefined;
}

export async function translated<T>(attempt: Attempt, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throw translate(error, attempt);
  }
}

function translateCode(error: unknown, attempt: Attempt): CommandFailure | undefined {
  const { place, doing } = attempt;
  const where = describeTarget(place);
  if (isGrpcCode(error, grpcCodes.unavailable)) {
    return failure('TemporalUnreachable', {
      what: `Temporal stopped responding at ${place.address}: could not ${doing}.`,
      where,
      next: 'No progress is lost: runs continue when the server is available. Try again.',
    });
  }
  if (isGrpcCode(error, grpcCodes.unauthenticated)) {
    const what = `Temporal rejected the credentials: could not ${doing}.`;
    return failure('NotAuthenticated', { what, where, next: 'Check the profile (`temporal config list`).' });
  }
  if (isGrpcCode(error, grpcCodes.permissionDenied)) {
    const what = `Temporal denied the request: could not ${doing}.`;
    return failure('NotAuthorized', { what, where, next: 'Request a role in this namespace.' });
  }
  if (isGrpcCode(error, grpcCodes.notFound) && /namespace/i.test(String(error))) return noNamespace(attempt);
  const { deadlineExceeded, cancelled, failedPrecondition, resourceExhausted } = grpcCodes;
  if (isGrpcCode(error, failedPrecondition)) return noResponse(attempt);
  if (isGrpcCode(error, deadlineExceeded, cancelled, resourceExhausted))
    return attempt.needsWorker && !isThrottled(error) ? noResponse(attempt) : overloaded(attempt, error);
  return undefined;
}

/** Whether a limit of the server rejected the call. A run with too many unanswered queries has the same code. */
function isThrottled(error: unknown): boolean {
  const isServerLimit = /rate limit|rps limit|max qps|poller limit|overloaded/i.test(
    innermost(error).message,
  );
  return isServerLimit && isGrpcCode(error, grpcCodes.resourceExhausted);
}

export function hasName(error: unknown, name: string): boolean {
  return (error as Error).name === name;
}

/** Whether the error or one of its causes has one of these gRPC codes. */
export function isGrpcCode(error: unknown, ...codes: number[]): boolean {
  for (let at = error, depth = 0; at && depth < 5; at = (at as { cause?: unknown }).cause, depth++) {
    const { code } = at as { code?: unknown };
    if (typeof code === 'number' && codes.includes(code)) return true;
  }
  return false;
}

/** The innermost cause: Temporal wraps an activity's error in two others. */
function innermost(error: unknown): { message: string; type?: string; details?: unknown } {
  const { message, type, details, cause } = (error ?? {}) as Partial<ApplicationFailure>;
  if (cause) return innermost(cause);
  return { message: message ?? String(error), details, ...(type ? { type } : {}) };
}

function refusedByRun(cause: unknown): CommandFailure {
  const { message, type, details } = innermost(cause);
  const isForWebUi = Array.isArray(details) && fieldsOf(details[0])?.['hint'] !== undefined;
  return failure('RefusedByRun', { ...refusalText(message, isForWebUi), reason: type });
}

/**
 * A run's refusal has a hint on its first line, followed by the reason. Hints for the Web UI, such as what to
 * paste or how to sign, do not apply to `cpr` and are dropped.
 */
function refusalText(message: string, isForWebUi: boolean): { what: string; next?: string } {
  const [, hint, what] = /^(.*)\n([^]+)$/.exec(message) ?? [];
  if (hint === undefined || what === undefined) return { what: message };
  return isForWebUi ? { what } : { what, next: hint };
}

function runFailed(cause: unknown, { cluster, place, doing }: Attempt): CommandFailure {
  const { message, type } = innermost(cause);
  const { name = '' } = (cause ?? {}) as { name?: string };
  if (name === 'TimeoutFailure') {
    const what = `Timed out: could not ${doing}. ${message}`;
    const next = `Check that a worker for ${cluster} is running and can reach the cluster.`;
    return failure('TimedOut', { what, next });
  }
  if (name === 'CancelledFailure' || name === 'TerminatedFailure') {
    const ended = name === 'TerminatedFailure' ? 'terminated' : 'canceled';
    const what = `The workflow was ${ended} externally: could not ${doing}.`;
    const next =
      'The workflow history in the Web UI shows who did this. Start the workflow again when it is safe.';
    return failure('RunFailed', { what, next });
  }
  const text = { what: message, where: describeTarget(place), reason: type };
  if (type === 'UnknownCluster')
    return failure(type, { ...text, next: `Start the worker with a clusters.yaml that lists ${cluster}.` });
  if (type === 'ApiForbidden')
    return failure('NotAuthorized', {
      ...text,
      next: 'Compare the RBAC roles of the kubeconfig with deploy/rbac/.',
    });
  const next = 'See the workflow history in the Web UI for the full error.';
  return failure(type === 'UnknownNode' ? type : 'RunFailed', { ...text, next });
}

function noRecovery({ cluster, place }: Attempt): CommandFailure {
  return failure('NoRecovery', {
    what: `No recovery of ${cluster} is open.`,
    where: describeTarget(place),
    next: `Run \`cpr diagnose ${cluster}\` to check the cluster.`,
  });
}

function noNamespace({ place }: Attempt): CommandFailure {
  return failure('NamespaceNotFound', {
    what: `Temporal at ${place.address} has no namespace ${place.namespace}.`,
    next: `Select the correct profile with --profile, or set TEMPORAL_NAMESPACE. To create the namespace, run \`${place.cli ?? 'temporal'} operator namespace create -n ${place.namespace} --retention 90d\`.`,
  });
}

function noSchedule({ cluster, place }: Attempt): CommandFailure {
  return failure('NoSchedule', {
    what: `${cluster} has no scheduled health check.`,
    where: describeTarget(place),
    next: `Run \`cpr schedule set ${cluster} --every 5m\` to create one.`,
  });
}

function versionMismatch({ cluster }: Attempt, error: unknown): CommandFailure {
  if (/nondeterminism/i.test((error as Error).message)) {
    return failure('RunFailed', {
      what: `The current worker cannot continue recovery/${cluster}: the run was started by a different worker version.`,
      next: 'No progress is lost. Start a worker of that version or later and stop the others. The run then continues.',
    });
  }
  return failure('RunFailed', {
    what: `The open run recovery/${cluster} is not compatible with this version of cpr: ${(error as Error).message}`,
    next: 'The worker may be a different version. You can also see the state of the run in the Web UI.',
  });
}

function overloaded({ place, doing }: Attempt, error: unknown): CommandFailure {
  return failure('TemporalUnreachable', {
    what: `Temporal at ${place.address} is overloaded: could not ${doing} (${innermost(error).message}).`,
    where: describeTarget(place),
    next: 'No progress is lost. Try again, and if this continues, check the load and the limits of the server: see `cpr explain capacity`.',
  });
}

function noResponse({ place, doing }: Attempt): CommandFailure {
  return failure('NoWorker', {
    what: `No worker responded in time: could not ${doing}.`,
    where: `task queue runbooks, ${describeTarget(place)}`,
    next: 'Run `cpr worker` to start one. No progress is lost: runs continue when a worker is running.',
  });
}
