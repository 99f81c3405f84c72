import { etcdRecovery } from '../../../domain/runbooks/etcd-recovery/runbook.ts';
import type { ApiRequest, ApiResponse } from '../api.ts';
import type { Recovery } from './operation.ts';
import { type Azure, operationPath, resourceType } from './paths.ts';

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
