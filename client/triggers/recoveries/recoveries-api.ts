import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { followReset } from '../after-reset.ts';
import type { Api, ApiDependencies, ApiRequest, ApiResponse } from '../api.ts';
import { defaultErrorResponse, firstValidationError } from '../refuse.ts';
import { describeRecovery, summarizeRecovery } from './describe-recovery.ts';
import { describeApi } from './openapi.ts';
import { recoveryRequestSchema } from './schemas.ts';
import { startRequestedRecovery } from './start-recovery.ts';

/** The general-purpose recoveries API. See docs/triggers.md. */
export const recoveriesApi: Api = {
  owns: (path) => /^\/v1(\/|$)/.test(path),
  handle: answer,
  refuse: defaultErrorResponse,
};

async function answer(call: ApiRequest, dependencies: ApiDependencies): Promise<ApiResponse> {
  const [, ...parts] = call.path.split('/').filter((part) => part !== '');
  const [first, cluster = '', third, id] = parts;
  if (first === 'openapi.json' && parts.length === 1)
    return routeByMethod(call, { GET: async () => ({ status: 200, body: describeApi(call.base) }) });
  if (first !== 'clusters' || third !== 'recoveries' || parts.length > 4)
    return defaultErrorResponse(
      'NotFound',
      `Path not found: ${call.path}. See /v1/openapi.json for the available endpoints.`,
    );
  if (!Object.hasOwn(dependencies.clusters, cluster))
    return defaultErrorResponse('NotFound', `Cluster ${cluster} is not in this server's inventory.`);
  if (id !== undefined)
    return routeByMethod(call, {
      GET: async () => getRecovery(call, await dependencies.connect(), cluster, id),
    });
  return routeByMethod(call, {
    GET: async () => listRecoveries(call, await dependencies.connect(), cluster),
    POST: () => start(call, dependencies, cluster),
  });
}

async function routeByMethod(
  { method, path }: ApiRequest,
  methods: Partial<Record<string, () => Promise<ApiResponse>>>,
): Promise<ApiResponse> {
  const work = Object.hasOwn(methods, method) ? methods[method] : undefined;
  if (work) return work();
  const allow = Object.keys(methods).join(', ');
  return {
    ...defaultErrorResponse('WrongMethod', `${path} accepts ${allow}, not ${method}.`),
    headers: { allow },
  };
}

async function listRecoveries({ base }: ApiRequest, gateway: Gateway, cluster: string): Promise<ApiResponse> {
  const runs = await gateway.recentRuns(cluster);
  return { status: 200, body: { recoveries: runs.map((run) => summarizeRecovery(gateway, run, base)) } };
}

async function getRecovery(
  { base }: ApiRequest,
  gateway: Gateway,
  cluster: string,
  id: string,
): Promise<ApiResponse> {
  const run = await gateway.runWithId(cluster, id);
  if (!run)
    return defaultErrorResponse(
      'NotFound',
      `Recovery ${id} of ${cluster} was not found, or is no longer retained by Temporal.`,
    );
  return { status: 200, body: await describeRecovery(gateway, await followReset(gateway, run), base) };
}

async function start(call: ApiRequest, dependencies: ApiDependencies, cluster: string): Promise<ApiResponse> {
  const parsed = recoveryRequestSchema.safeParse(call.body ?? {});
  if (!parsed.success)
    return defaultErrorResponse('BadRequest', `Invalid request body: ${firstValidationError(parsed.error)}.`);
  requireMaster(dependencies, cluster, parsed.data.node);
  const gateway = await dependencies.connect();
  const { started, ...run } = await startRequestedRecovery(gateway, cluster, call.caller, parsed.data);
  // A joined run has an earlier start time.
  const known = started ? undefined : await gateway.newestRun(cluster);
  const summary: RunSummary = known ?? { ...run, status: 'RUNNING', startedAt: new Date() };
  const described = await describeRecovery(gateway, summary, call.base);
  const sentence = started
    ? `Started ${run.runbook} on ${cluster}. The recovery inspects the cluster and makes a plan; nothing is changed until the plan is approved.`
    : `Joined the open recovery: ${described.sentence}`;
  const body = { ...described, sentence };
  return { status: started ? 202 : 200, headers: { location: described.address }, body };
}

function requireMaster({ clusters }: ApiDependencies, cluster: string, node: string | undefined): void {
  const masters = Object.keys(clusters[cluster]?.masters ?? {});
  if (node === undefined || masters.includes(node)) return;
  throw failure('UnknownNode', {
    what: `${cluster} has no master ${node}. Known masters: ${masters.join(', ')}.`,
  });
}
