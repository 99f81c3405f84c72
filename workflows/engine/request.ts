import { proxyActivities } from '@temporalio/workflow';
import { fieldsOf, textOf } from '../../domain/approvals/input.ts';
import { type DifferenceChoices, validateDifferenceChoices } from '../../domain/run/choices/difference.ts';
import { type ReplaceChoices, validateReplaceChoices } from '../../domain/run/choices/replace.ts';
import {
  isStagedSnapshot,
  type RestoreChoices,
  validateRestoreChoices,
} from '../../domain/run/choices/restore.ts';
import type { RecoveryRequest } from '../../domain/run/run.ts';
import { type ParameterValues, validateParameters } from '../../domain/run/scripted/parameters.ts';
import { invisible } from '../../domain/text.ts';
import { recoveryWorkflowId } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { badRequest } from '../temporal/failures.ts';
import { isSince050 } from '../temporal/patches.ts';

const example = '{"cluster":"prod-eu-1"}';
const exampleWithParameters = '{"cluster":"prod-eu-1","parameters":{"days":7}}';

/**
 * Validates the input first, because a run can be started from anywhere, including the Web UI. The workflow ID is the
 * cluster's lock: with any other ID, two runs could change one control plane.
 */
export function readRequest(input: unknown, workflowId: string): RecoveryRequest {
  const fields: Record<string, unknown> = { requester: 'web-ui', ...fieldsOf(input) };
  const cluster = nameIn(fields, 'cluster');
  const requester = nameIn(fields, 'requester');
  if (workflowId !== recoveryWorkflowId(cluster)) {
    throw invalidRequest(
      `expected the workflow ID ${recoveryWorkflowId(cluster)}, got ${workflowId}: the ID is the cluster's lock`,
    );
  }
  const { origin } = fields;
  const request: RecoveryRequest = {
    cluster,
    requester,
    origin: origin === 'cli' || origin === 'health-check' || origin === 'trigger' ? origin : 'web-ui',
  };
  if (fields['node'] !== undefined) request.node = nameIn(fields, 'node');
  // Sanitize rather than reject: a bad reason must not block a recovery.
  const reason = sanitized(fields['reason'], 500);
  if (reason !== '') request.reason = reason;
  for (const flag of ['dryRun', 'breakGlass'] as const) {
    const value = fields[flag];
    if (value !== undefined && typeof value !== 'boolean')
      throw invalidRequest(`"${flag}" must be true or false`);
    if (value !== undefined) request[flag] = value;
  }
  return {
    ...request,
    ...warningIn(fields),
    ...choicesIn(fields),
    ...replacementIn(fields),
    ...stagedIn(fields),
    ...differencesIn(fields),
    ...unrepairableIn(fields),
    ...parametersIn(fields),
  };
}

function sanitized(value: unknown, length: number): string {
  return textOf(value).replaceAll(invisible, ' ').slice(0, length);
}

function warningIn({ warning }: Record<string, unknown>): Pick<RecoveryRequest, 'warning'> {
  return warning === undefined ? {} : { warning: sanitized(warning, 600) };
}

function unrepairableIn({ unrepairable }: Record<string, unknown>): Pick<RecoveryRequest, 'unrepairable'> {
  if (unrepairable === undefined) return {};
  const { cause, next } = fieldsOf(unrepairable) ?? {};
  return { unrepairable: { cause: sanitized(cause, 1000), next: sanitized(next, 1000) } };
}

function choicesIn({ restore }: Record<string, unknown>): Pick<RecoveryRequest, 'restore'> {
  if (restore === undefined) return {};
  const fault = validateRestoreChoices(restore, (field) => `"restore.${field}"`);
  if (fault !== undefined) throw invalidRequest(fault);
  return { restore: restore as RestoreChoices };
}

function differencesIn({ differences }: Record<string, unknown>): Pick<RecoveryRequest, 'differences'> {
  if (differences === undefined) return {};
  const fault = validateDifferenceChoices(differences, (field) => `"differences.${field}"`);
  if (fault !== undefined) throw invalidRequest(fault);
  return { differences: differences as DifferenceChoices };
}

function parametersIn({ parameters }: Record<string, unknown>): Pick<RecoveryRequest, 'parameters'> {
  if (parameters === undefined) return {};
  const fault = validateParameters(parameters);
  if (fault !== undefined) throw badRequest(`${fault}. Example input: ${exampleWithParameters}`);
  return Object.keys(parameters as ParameterValues).length > 0
    ? { parameters: parameters as ParameterValues }
    : {};
}

function replacementIn({ replace, node }: Record<string, unknown>): Pick<RecoveryRequest, 'replace'> {
  if (replace === undefined) return {};
  const fault =
    node === undefined
      ? '"replace" requires "node"'
      : validateReplaceChoices(replace, (field) => `"replace.${field}"`);
  if (fault !== undefined) throw invalidRequest(fault);
  return { replace: replace as ReplaceChoices };
}

function stagedIn({ staged, node, dryRun }: Record<string, unknown>): Pick<RecoveryRequest, 'staged'> {
  if (staged === undefined) return {};
  if (isStagedSnapshot(staged) && node !== undefined && (dryRun || !staged.expected)) return { staged };
  throw invalidRequest('"staged" is reserved for `cpr snapshots restore`');
}

function nameIn(fields: Record<string, unknown>, field: string): string {
  const value = fields[field];
  if (typeof value === 'string' && value.trim() !== '' && value.length <= 253) return value;
  throw invalidRequest(`"${field}" must be a name`);
}

function invalidRequest(what: string): Error {
  return badRequest(`${what}. Example input: ${example}`);
}

export interface ClusterCheck {
  checkClusterKnown(input: { cluster: string }): Promise<{ unknown?: string }>;
}

/** Fails the run if its cluster's name is mistyped. Every other origin has checked the name already. */
export async function requireKnownCluster({ cluster, origin }: RecoveryRequest): Promise<void> {
  if (origin !== 'web-ui' || !isSince050()) return;
  const { checkClusterKnown } = proxyActivities<ClusterCheck>({
    ...labelled(`Look up ${cluster}`),
    startToCloseTimeout: '10s',
    retry: { maximumAttempts: 3 },
  });
  // If the check itself fails, the first observation reports a missing worker.
  const { unknown } = await checkClusterKnown({ cluster }).catch(() => ({ unknown: undefined }));
  if (unknown !== undefined) throw badRequest(unknown);
}
