import { ifDefined } from '../../../domain/if-defined.ts';
import type { OutcomeStatus } from '../../../domain/run/run.ts';
import { etcdRecovery } from '../../../domain/runbooks/etcd-recovery/runbook.ts';
import { failureFrom } from '../../failure.ts';
import type { Gateway, RunRef, RunSummary } from '../../gateway.ts';
import { runPage } from '../../runs/run-view.ts';
import { followReset } from '../after-reset.ts';
import type { ApiRequest, ApiResponse } from '../api.ts';
import { type Wait, waitOf } from '../wait.ts';
import { type Azure, operationPath, resourceType } from './paths.ts';

/** The document that clients poll until its status is `Succeeded` or `Failed`. */
export interface Operation {
  id: string;
  name: string;
  status: 'InProgress' | 'Succeeded' | 'Failed';
  startTime: string;
  endTime?: string;
  error?: OperationError;
  properties: Recovery;
}

interface OperationError {
  /** The refusal name, or the action that a person took. */
  code: string;
  message: string;
  target: string;
}

/** An extension of the original API: who must do what next. Clients ignore unknown properties. */
export interface Recovery extends Partial<Wait> {
  cluster: string;
  run: string;
  page?: string;
}

/** The fault is gone, whether or not cpr fixed it. */
const succeeded: OutcomeStatus[] = ['healed', 'resolved'];

export async function operationOf(gateway: Gateway, azure: Azure, requested: RunSummary): Promise<Operation> {
  const { runId, startedAt } = requested;
  const common = { id: operationPath(azure, runId), name: runId, startTime: startedAt.toISOString() };
  const run = await followReset(gateway, requested);
  // In progress even if it has an outcome: until the run closes, another request would join it.
  if (run.status === 'RUNNING')
    return { ...common, status: 'InProgress', properties: await openRecovery(gateway, run) };
  const error = await errorOf(gateway, run, azure.resourceId);
  return {
    ...common,
    status: error ? 'Failed' : 'Succeeded',
    ...(run.closedAt && { endTime: run.closedAt.toISOString() }),
    ...(error && { error }),
    properties: recoveryOf(gateway, run),
  };
}

export async function openRecovery(gateway: Gateway, run: RunRef): Promise<Recovery> {
  const state = await gateway.state(run).catch(() => undefined);
  return { ...recoveryOf(gateway, run), ...waitOf(run.cluster, state) };
}

function recoveryOf({ place }: Gateway, run: RunRef): Recovery {
  const page = runPage(place, run);
  return { cluster: run.cluster, run: run.workflowId, ...ifDefined({ page }) };
}

/** Returns advice if the outcome belongs to a dry run that this request only joined. */
function adviceOf(status: OutcomeStatus): string | undefined {
  return status === 'dry-run'
    ? 'This request joined a dry run that was already open. Send the request again.'
    : undefined;
}

/** Returns undefined if the closed run succeeded. */
async function errorOf(
  gateway: Gateway,
  run: RunSummary,
  target: string,
): Promise<OperationError | undefined> {
  try {
    const { outcome } = await gateway.result(run);
    if (succeeded.includes(outcome.status)) return undefined;
    const { reason = outcome.status, sentence, handOver: nextStep = adviceOf(outcome.status) } = outcome;
    const code = outcome.status === 'terminated' ? 'InternalServerError' : reason;
    return { code, message: nextStep === undefined ? sentence : `${sentence} ${nextStep}`, target };
  } catch (error) {
    // Temporal is not responding, which implies nothing about the run.
    if (run.status === 'COMPLETED') throw error;
    const { what } = failureFrom(error).text;
    return {
      code: 'InternalServerError',
      message: `${what} Check the cluster with \`cpr diagnose ${run.cluster}\` before you do anything else.`,
      target,
    };
  }
}

interface Properties {
  /** `Failed`: the last recovery did not fix the cluster. */
  provisioningState: 'AdminUpdating' | 'Succeeded' | 'Failed';
  lastAdminUpdateError?: string;
  recovery?: Recovery;
}

/** `operation` is the ID of the `EtcdRecovery` run that the properties describe. */
export function resourceResponse(
  azure: Azure,
  call: ApiRequest,
  properties: Properties,
  operation?: string,
): ApiResponse {
  const { resourceId: id, location } = azure;
  const document = { id, name: id.split('/').at(-1), type: resourceType, location };
  if (operation === undefined) return { status: 200, body: { ...document, properties } };
  return {
    status: 200,
    headers: { 'Azure-AsyncOperation': operationUrl(azure, call, operation) },
    body: { ...document, properties: { maintenanceTask: etcdRecovery.name, ...properties } },
  };
}

export function operationUrl(azure: Azure, { base }: ApiRequest, id: string): string {
  return `${base}${operationPath(azure, id)}?api-version=admin`;
}
