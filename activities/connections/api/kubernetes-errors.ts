import { fieldsOf, jsonFields } from '../../../domain/approvals/input.ts';
import { failure, messageOf } from '../../failure.ts';

/** The object is missing or changed since it was read. Callers handle both, so neither escapes an activity. */
export interface ApiStatusError extends Error {
  status: 404 | 409;
  /** For 404: the response names the object, so the object is missing rather than its kind. */
  namesObject?: boolean;
}

/** Converts an API server error response to an error. */
export function errorFromStatus(what: string, status: number, text: string): Error {
  const { message } = fieldsIn(text);
  const description = `${what}: ${status} ${typeof message === 'string' ? message : text.slice(0, 200)}`;
  if (status === 401 || status === 403) return failure('ApiForbidden', description);
  if (status === 422 && isPatchConflict(text))
    return Object.assign(new Error(messageOf(description)), { status: 409 });
  if (status === 404 || status === 409)
    return Object.assign(new Error(messageOf(description)), { status, namesObject: namesObject(text) });
  // Overloaded, shutting down, or etcd has no leader: all are transient.
  if (status === 429 || status >= 500) return failure('ApiUnreachable', description);
  return failure('PreconditionFailed', description);
}

export function isNotFound(error: unknown): boolean {
  return error instanceof Error && (error as ApiStatusError).status === 404;
}

/** True only if the object itself is gone. An unknown kind or a proxy's error page also returns 404. */
export function isObjectGone(error: unknown): boolean {
  return isNotFound(error) && (error as ApiStatusError).namesObject === true;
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
