import { fieldsOf } from '../../../domain/approvals/input.ts';
import { etcdRecovery } from '../../../domain/runbooks/etcd-recovery/runbook.ts';
import type { Gateway, StartedRun } from '../../gateway.ts';
import { wrap } from '../../render/text.ts';
import type { Api, ApiDependencies, ApiRequest, ApiResponse, Problem } from '../api.ts';
import { openRecovery, operationOf, operationUrl, resourceResponse } from './operation.ts';
import { type AdminRoute, type Azure, isAdminPath, parseRoute, regionOf, subscriptionOf } from './paths.ts';

/** The admin API error codes used here. Clients branch on them. */
type Code =
  | 'Forbidden'
  | 'InternalServerError'
  | 'InvalidParameter'
  | 'InvalidRequestContent'
  | 'InvalidResource'
  | 'InvalidResourceType'
  | 'PropertyChangeNotAllowed'
  | 'RequestNotAllowed'
  | 'ResourceNotFound'
  | 'ThrottlingLimitExceeded';

function errorResponse(status: number, code: Code, message: string, target = ''): ApiResponse {
  return { status, body: { error: { code, message, target } } };
}

/** `NotProved` maps to 403 instead of 401, as the original API does for unknown callers. */
const problems: Record<Problem, [status: number, code: Code]> = {
  BadRequest: [400, 'InvalidRequestContent'],
  NotProved: [403, 'Forbidden'],
  NotFound: [404, 'ResourceNotFound'],
  WrongMethod: [405, 'RequestNotAllowed'],
  TooSlow: [408, 'InvalidRequestContent'],
  Conflict: [409, 'RequestNotAllowed'],
  TooLarge: [413, 'InvalidResource'],
  TooMany: [429, 'ThrottlingLimitExceeded'],
  Unavailable: [503, 'InternalServerError'],
};

function refuse(problem: Problem, sentence: string): ApiResponse {
  return errorResponse(...problems[problem], sentence);
}

/** Tasks that the resource provider handles itself. They must not be mistaken for `EtcdRecovery`. */
const providerTasks = [
  'Everything',
  'OperatorUpdate',
  'CertificatesRenewal',
  'SyncClusterObject',
  'MigrateLoadBalancer',
  'Pending',
  'None',
  'CustomerActionNeeded',
];

const target = 'properties.maintenanceTask';
const expected = 'Send {"properties":{"maintenanceTask":"EtcdRecovery"}}.';

/** Returns undefined if the body requests `EtcdRecovery` and nothing else. */
function refuseTask(body: unknown): ApiResponse | undefined {
  const fields = fieldsOf(body);
  if (!fields)
    return errorResponse(400, 'InvalidRequestContent', `The request body must be a JSON object. ${expected}`);
  const { properties = {}, ...others } = fields;
  const requested = fieldsOf(properties);
  if (!requested)
    return errorResponse(
      400,
      'InvalidRequestContent',
      `The properties field must be an object. ${expected}`,
      'properties',
    );
  const { maintenanceTask: task, ...more } = requested;
  const [other] = [...Object.keys(others), ...Object.keys(more).map((key) => `properties.${key}`)];
  if (other !== undefined) {
    const message = `Only the maintenance task can be set on this server. No action was taken. ${expected}`;
    return errorResponse(400, 'PropertyChangeNotAllowed', message, other.slice(0, 200));
  }
  if (task === 'EtcdRecovery') return undefined;
  if (typeof task === 'string' && providerTasks.includes(task)) {
    const message = `${task} must be sent to the resource provider. This server supports only EtcdRecovery.`;
    return errorResponse(400, 'RequestNotAllowed', message, target);
  }
  const problem = task === undefined ? 'No maintenance task specified' : 'Unknown maintenance task';
  return errorResponse(400, 'InvalidParameter', `${problem}. ${expected}`, target);
}

/** The admin API that Azure Red Hat OpenShift operators use to request an etcd recovery (docs/admin-api.md). */
export const azureApi: Api = { owns: isAdminPath, handle: answer, refuse };

/** A cluster that has an Azure resource ID. */
interface AzureCluster {
  name: string;
  azure: Azure;
}

async function answer(call: ApiRequest, dependencies: ApiDependencies): Promise<ApiResponse> {
  const route = parseRoute(call.path);
  if (!route) {
    const message = 'Path not found. See `cpr explain admin-api` for the supported requests.';
    return errorResponse(404, 'ResourceNotFound', message, call.path.slice(0, 400));
  }
  // As in the original API, the path under /admin needs no version.
  if (route.kind !== 'recovery' && call.query.get('api-version') !== 'admin') {
    const message = 'Add ?api-version=admin to the URL. No other version is supported.';
    return errorResponse(400, 'InvalidResourceType', message, 'api-version');
  }
  if (route.kind === 'operation')
    return call.method === 'GET' ? showOperation(route, dependencies) : wrongMethod(call, 'GET');
  const cluster = clustersOf(dependencies).find(({ azure }) => isSame(azure.resourceId, route.resourceId));
  if (!cluster) {
    const message =
      'No cluster has this resource ID. Set `azure.resourceId` for the cluster in the inventory.';
    return errorResponse(404, 'ResourceNotFound', message, route.resourceId.slice(0, 400));
  }
  if (route.kind === 'recovery') return recover(cluster, call, dependencies);
  if (call.method === 'GET') return showCluster(cluster, call, await dependencies.connect());
  if (call.method !== 'PATCH') return wrongMethod(call, 'GET, PATCH');
  return refuseTask(call.body) ?? patch(cluster, call, await dependencies.connect());
}

async function patch(cluster: AzureCluster, call: ApiRequest, gateway: Gateway): Promise<ApiResponse> {
  const run = await start(gateway, cluster, call);
  const recovery = await openRecovery(gateway, run);
  return resourceResponse(cluster.azure, call, { provisioningState: 'AdminUpdating', recovery }, run.runId);
}

async function showCluster(
  { name, azure }: AzureCluster,
  call: ApiRequest,
  gateway: Gateway,
): Promise<ApiResponse> {
  const run = await gateway.newestRun(name);
  if (run?.runbook !== etcdRecovery.name) {
    if (run?.status !== 'RUNNING') return resourceResponse(azure, call, { provisioningState: 'Succeeded' });
    const recovery = await openRecovery(gateway, run);
    return resourceResponse(azure, call, { provisioningState: 'AdminUpdating', recovery });
  }
  const { status, error, properties: recovery } = await operationOf(gateway, azure, run);
  const properties = {
    provisioningState: status === 'InProgress' ? ('AdminUpdating' as const) : status,
    ...(error && { lastAdminUpdateError: `${error.code}: ${error.message}` }),
    recovery,
  };
  return resourceResponse(azure, call, properties, run.runId);
}

/** In the original API this endpoint does the work and returns its log, so the response is meant for people. */
async function recover(
  cluster: AzureCluster,
  call: ApiRequest,
  { connect }: ApiDependencies,
): Promise<ApiResponse> {
  // The original API documents PATCH but implements POST.
  if (call.method !== 'POST' && call.method !== 'PATCH') return wrongMethod(call, 'POST, PATCH');
  const gateway = await connect();
  const run = await start(gateway, cluster, call);
  const { waitsFor = '', next = '', page } = await openRecovery(gateway, run);
  const startMessage = run.started
    ? `started: ${run.workflowId}. Nothing is changed until a person approves the plan.`
    : `was already open, and this request joined it: ${run.workflowId}.`;
  const lines = [
    wrap(`${etcdRecovery.name} on ${cluster.name} ${startMessage}`),
    wrap(`Waiting for: ${waitsFor}.`),
    '',
    `  ${next}`,
    ...(page === undefined ? [] : [`  ${page}`]),
    '',
    'Status and outcome:',
    `  ${operationUrl(cluster.azure, call, run.runId)}`,
  ];
  return { status: 200, body: `${lines.join('\n')}\n` };
}

function start(gateway: Gateway, { name }: AzureCluster, { caller }: ApiRequest): Promise<StartedRun> {
  const request = { cluster: name, requester: caller, origin: 'trigger' } as const;
  return gateway.startRecovery(request, etcdRecovery.name);
}

async function showOperation(
  { subscription, location, id }: Extract<AdminRoute, { kind: 'operation' }>,
  dependencies: ApiDependencies,
): Promise<ApiResponse> {
  const candidates = clustersOf(dependencies).filter(
    ({ azure }) =>
      isSame(subscriptionOf(azure.resourceId), subscription) &&
      regionOf(azure.location) === regionOf(location),
  );
  for (const { name, azure } of candidates) {
    const gateway = await dependencies.connect();
    const run = await gateway.runWithId(name, id.toLowerCase());
    if (run?.runbook === etcdRecovery.name)
      return { status: 200, body: await operationOf(gateway, azure, run) };
  }
  const message = 'Operation not found in this subscription and location, or no longer retained by Temporal.';
  return errorResponse(404, 'ResourceNotFound', message, id.slice(0, 400));
}

function clustersOf({ clusters }: ApiDependencies): AzureCluster[] {
  return Object.entries(clusters).flatMap(([name, { azure }]) => (azure ? [{ name, azure }] : []));
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

function wrongMethod({ method, path }: ApiRequest, allowed: string): ApiResponse {
  const message = `This path accepts ${allowed}, not ${method}.`;
  return {
    ...errorResponse(405, 'RequestNotAllowed', message, path.slice(0, 400)),
    headers: { Allow: allowed },
  };
}
