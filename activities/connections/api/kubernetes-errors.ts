import { fieldsOf, jsonFields } from '../../../domain/approvals/input.ts';
import { classificationOfError, classify, failure, messageOf } from '../../common/failure.ts';

/** The object is missing or changed since it was read. Callers handle both, so neither escapes an activity. */
export interface ApiStatusError extends Error {
  status: 404 | 409;
}

/** Converts an API server error response to an error. */
export function errorFromStatus(what: string, status: number, text: string): Error {
  const { message } = fieldsIn(text);
  const description = `${what}: ${status} ${typeof message === 'string' ? message : text.slice(0, 200)}`;
  if (status === 401) return classify(failure('ApiForbidden', description), { reason: 'Unauthorized' });
  if (status === 403) return failure('ApiForbidden', description);
  if (status === 422 && isPatchConflict(text))
    return Object.assign(new Error(messageOf(description)), { status: 409 });
  if (status === 404 || status === 409) {
    const error = Object.assign(new Error(messageOf(description)), { status });
    return status === 404 && namesObject(text) ? classify(error, { reason: 'ObjectNotFound' }) : error;
  }
  // Overloaded, shutting down, or etcd has no leader: all are transient.
  if (status === 429 || status >= 500) return failure('ApiUnreachable', description);
  return failure('PreconditionFailed', description);
}

export function isNotFound(error: unknown): boolean {
  return error instanceof Error && (error as ApiStatusError).status === 404;
}

/** True only if the object itself is gone. An unknown kind or a proxy's error page also returns 404. */
export function isObjectGone(error: unknown): boolean {
  return classificationOfError(error).reason === 'ObjectNotFound';
}

export function isConflict(error: unknown): boolean {
  return error instanceof Error && (error as ApiStatusError).status === 409;
}

/** The connection closed before the response arrived, so the request may or may not have been processed. */
export function isConnectionReset(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  return code === 'ECONNRESET' || code === 'EPIPE';
}

/**
 * A JSON patch `test` failed or a path is missing, so the object changed since it was read. The API server then returns
 * "Invalid" without causes; for an invalid object it lists the causes.
 */
function isPatchConflict(text: string): boolean {
  const { reason, details } = fieldsIn(text);
  return reason === 'Invalid' && fieldsOf(details)?.['causes'] === undefined;
}

function namesObject(text: string): boolean {
  const { reason, details } = fieldsIn(text);
  const name = fieldsOf(details)?.['name'];
  return reason === 'NotFound' && typeof name === 'string' && name !== '';
}

/** The fields of the Status object in an error response. A proxy's error page has none. */
export function fieldsIn(text: string): Record<string, unknown> {
  return jsonFields(text) ?? {};
}
