import type { Check } from '../../domain/check.ts';

export interface AccessActivities {
  /**
   * Runs the checks that must run on this worker's host: connectivity to the masters and the API, RBAC permissions,
   * and the worker's own files. Changes nothing. Problems are returned as checks, not thrown.
   */
  checkAccess(input: { cluster: string }): Promise<Check[]>;
}
