import type { SetupError } from '../../../setup/error.ts';
import { failure } from '../../failure.ts';

/** Converts errors from `setup/` and from the cluster API into command failures. */
export function asFailure(error: unknown): unknown {
  const { name, message, type } = error as { name?: string; message: string; type?: string };
  if (name === 'SetupError') {
    const { kind, where, next } = error as SetupError;
    return failure(kind === 'refused' ? 'SetupRefused' : 'SetupFailed', {
      what: message,
      where,
      next,
      cause: error,
    });
  }
  if (type === 'ApiForbidden') {
    return failure('NotAuthorized', {
      what: `The cluster denied the request: ${message}`,
      next: 'Setup requires cluster-admin permissions. Pass an admin kubeconfig with --kubeconfig.',
      cause: error,
    });
  }
  if (name === 'ApplicationFailure' || (error as { status?: number }).status !== undefined) {
    return failure('SetupFailed', {
      what: `Cluster API request failed: ${message}`,
      next: 'No step was left partially applied. Run the command again when the API responds.',
      cause: error,
    });
  }
  return error;
}
