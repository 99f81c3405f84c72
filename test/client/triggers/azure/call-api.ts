import type { Gateway, RunSummary } from '../../../../client/gateway.ts';
import type { ApiRequest } from '../../../../client/triggers/api.ts';
import { azureApi } from '../../../../client/triggers/azure/api.ts';
import { testInventory } from '../../../temporal/support/workers.ts';

export const subscription = '0b1f6471-1bf0-4dda-aec3-cb9272f09590';
export const resourceId = `/subscriptions/${subscription}/resourceGroups/Prod-RG/providers/Microsoft.RedHatOpenShift/openShiftClusters/Prod-EU-1`;
export const runId = 'a1b2c3d4-0000-4000-8000-000000000000';
export const operation = `/subscriptions/${subscription}/providers/Microsoft.RedHatOpenShift/locations/westeurope/operationsstatus/${runId}`;

export const run: RunSummary = {
  cluster: 'lab',
  workflowId: 'recovery/lab',
  runId,
  runbook: 'EtcdRecovery',
  status: 'RUNNING',
  startedAt: new Date('2026-11-22T03:00:00.000Z'),
};
export const closed: RunSummary = {
  ...run,
  status: 'COMPLETED',
  closedAt: new Date('2026-11-22T03:05:00.000Z'),
};

const { clusters } = testInventory(['lab', 'other', 'unnamed']);
clusters['lab']!.azure = { resourceId, location: 'westeurope' };
clusters['other']!.azure = { resourceId: `${resourceId}-2`, location: 'northeurope' };

interface Body extends Record<string, unknown> {
  error: { code: string; message: string; target: string };
  properties: Record<string, string | object>;
}

/** Handles a valid request with `change` applied. `gateway` needs only the methods that the test uses. */
export async function callApi(
  change: Partial<ApiRequest> & { version?: string } = {},
  gateway: Partial<Gateway> = {},
) {
  const { version = 'admin', ...more } = change;
  const call: ApiRequest = {
    method: 'GET',
    path: resourceId,
    query: new URLSearchParams(version === '' ? {} : { 'api-version': version }),
    headers: {},
    body: undefined,
    base: 'https://cpr.example.com:8443',
    caller: 'portal (10.0.0.5)',
    ...more,
  };
  const place = { address: 'temporal.test:7233', namespace: 'default' };
  const response = await azureApi.handle(call, {
    clusters,
    connect: async () => ({ place, ...gateway }) as Gateway,
  });
  return { ...response, body: response.body as Body };
}
