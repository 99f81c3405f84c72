import { etcdRecovery } from '../../../domain/etcd-recovery/runbook.ts';
import type { Gateway, StartedRun } from '../../gateway.ts';
import { wrap } from '../../render/text.ts';
import type { Answer, Api, Call, Desk } from '../api.ts';
import { errorAnswer, refuse } from './errors.ts';
import { refuseTask } from './maintenance-task.ts';
import { openRecovery, operationOf } from './operation.ts';
import { isOurs, type Place, placeOf, regionOf, subscriptionOf } from './paths.ts';
import { type Azure, operationAddress, resourceAnswer } from './resource.ts';

/** The admin API that Azure Red Hat OpenShift operators use to request an etcd recovery (docs/admin-api.md). */
export const azureApi: Api = { owns: isOurs, answer, refuse };

/** A cluster that has an Azure resource ID. */
interface Known {
  name: string;
  azure: Azure;
}

async function answer(call: Call, desk: Desk): Promise<Answer> {
  const place = placeOf(call.path);
  if (!place) {
    const message = 'Path not found. See `cpr explain admin-api` for the supported requests.';
    return errorAnswer(404, 'ResourceNotFound', message, call.path.slice(0, 400));
  }
  // As in the original API, the path under /admin needs no version.
  if (place.kind !== 'recovery' && call.query.get('api-version') !== 'admin') {
    const message = 'Add ?api-version=admin to the URL. No other version is supported.';
    return errorAnswer(400, 'InvalidResourceType', message, 'api-version');
  }
  if (place.kind === 'operation')
    return call.method === 'GET' ? showOperation(place, desk) : wrongMethod(call, 'GET');
  const cluster = clustersOf(desk).find(({ azure }) => isSame(azure.resourceId, place.resourceId));
  if (!cluster) {
    const message =
      'No cluster has this resource ID. Set `azure.resourceId` for the cluster in the inventory.';
    return errorAnswer(404, 'ResourceNotFound', message, place.resourceId.slice(0, 400));
  }
  if (place.kind === 'recovery') return recover(cluster, call, desk);
  if (call.method === 'GET') return showCluster(cluster, call, await desk.connect());
  if (call.method !== 'PATCH') return wrongMethod(call, 'GET, PATCH');
  return refuseTask(call.body) ?? patch(cluster, call, await desk.connect());
}

async function patch(cluster: Known, call: Call, gateway: Gateway): Promise<Answer> {
  const run = await start(gateway, cluster, call);
  const recovery = await openRecovery(gateway, run);
  return resourceAnswer(cluster.azure, call, { provisioningState: 'AdminUpdating', recovery }, run.runId);
}

async function showCluster({ name, azure }: Known, call: Call, gateway: Gateway): Promise<Answer> {
  const run = await gateway.newestRun(name);
  if (run?.runbook !== etcdRecovery.name) {
    if (run?.status !== 'RUNNING') return resourceAnswer(azure, call, { provisioningState: 'Succeeded' });
    const recovery = await openRecovery(gateway, run);
    return resourceAnswer(azure, call, { provisioningState: 'AdminUpdating', recovery });
  }
  const { status, error, properties: recovery } = await operationOf(gateway, azure, run);
  const properties = {
    provisioningState: status === 'InProgress' ? ('AdminUpdating' as const) : status,
    ...(error && { lastAdminUpdateError: `${error.code}: ${error.message}` }),
    recovery,
  };
  return resourceAnswer(azure, call, properties, run.runId);
}

/** In the original API this endpoint does the work and returns its log, so the response is meant for people. */
async function recover(cluster: Known, call: Call, { connect }: Desk): Promise<Answer> {
  // The original API documents PATCH but implements POST.
  if (call.method !== 'POST' && call.method !== 'PATCH') return wrongMethod(call, 'POST, PATCH');
  const gateway = await connect();
  const run = await start(gateway, cluster, call);
  const { waitsFor = '', next = '', page } = await openRecovery(gateway, run);
  const begun = run.started
    ? `started: ${run.workflowId}. Nothing is changed until a person approves the plan.`
    : `was already open, and this request joined it: ${run.workflowId}.`;
  const lines = [
    wrap(`${etcdRecovery.name} on ${cluster.name} ${begun}`),
    wrap(`Waiting for: ${waitsFor}.`),
    '',
    `  ${next}`,
    ...(page === undefined ? [] : [`  ${page}`]),
    '',
    'Status and outcome:',
    `  ${operationAddress(cluster.azure, call, run.runId)}`,
  ];
  return { status: 200, body: `${lines.join('\n')}\n` };
}

function start(gateway: Gateway, { name }: Known, { caller }: Call): Promise<StartedRun> {
  const request = { cluster: name, requester: caller, origin: 'trigger' } as const;
  return gateway.startRecovery(request, etcdRecovery.name);
}

async function showOperation(
  { subscription, location, id }: Extract<Place, { kind: 'operation' }>,
  desk: Desk,
): Promise<Answer> {
  const candidates = clustersOf(desk).filter(
    ({ azure }) =>
      isSame(subscriptionOf(azure.resourceId), subscription) &&
      regionOf(azure.location) === regionOf(location),
  );
  for (const { name, azure } of candidates) {
    const gateway = await desk.connect();
    const run = await gateway.runWithId(name, id.toLowerCase());
    if (run?.runbook === etcdRecovery.name)
      return { status: 200, body: await operationOf(gateway, azure, run) };
  }
  const message = 'Operation not found in this subscription and location, or no longer retained by Temporal.';
  return errorAnswer(404, 'ResourceNotFound', message, id.slice(0, 400));
}

function clustersOf({ clusters }: Desk): Known[] {
  return Object.entries(clusters).flatMap(([name, { azure }]) => (azure ? [{ name, azure }] : []));
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

function wrongMethod({ method, path }: Call, allowed: string): Answer {
  const message = `This path accepts ${allowed}, not ${method}.`;
  return {
    ...errorAnswer(405, 'RequestNotAllowed', message, path.slice(0, 400)),
    headers: { Allow: allowed },
  };
}
