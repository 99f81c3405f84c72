import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { recoveries } from '../../../domain/runbooks/index.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { chooseRecovery } from '../../runs/choose-recovery.ts';
import { followReset } from '../after-reset.ts';
import type { Api, ApiDependencies, ApiRequest, ApiResponse } from '../api.ts';
import { defaultErrorResponse, firstValidationError } from '../refuse.ts';
import { describeRecovery, summarizeRecovery } from './describe-recovery.ts';
import { describeApi } from './openapi.ts';
import { recoveryRequestSchema } from './schemas.ts';

/** The client waits for the diagnosis, and most clients time out after 30 seconds. */
const DIAGNOSIS_TIMEOUT_MS = 20_000;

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
  const { node, reason } = parsed.data;
  requireMaster(dependencies, cluster, node);
  const gateway = await dependencies.connect();
  const request: RecoveryRequest = {
    cluster,
    requester: call.caller,
    origin: 'trigger',
    ...(node === undefined ? {} : { node }),
    ...(reason === undefined ? {} : { reason }),
  };
  const runbook = parsed.data.runbook ?? (await chooseRunbook(gateway, cluster, node));
  const { started, ...run } = await gateway.startRecovery(request, runbook);
  // A joined run has an earlier start time.
  const known = started ? undefined : await gateway.newestRun(cluster);
  const summary: RunSummary = known ?? { ...run, runbook, status: 'RUNNING', startedAt: new Date() };
  const described = await describeRecovery(gateway, summary, call.base);
  const sentence = started
    ? `Started ${runbook} on ${cluster}. The recovery inspects the cluster and makes a plan; nothing is changed until the plan is approved.`
    : `Joined the open recovery: ${described.sentence}`;
  const body = { ...described, sentence };
  return { status: started ? 202 : 200, headers: { location: described.address }, body };
}

/** Like `cpr recover`: the open recovery's runbook, or the diagnosed one. Any other open runbook causes a refusal. */
async function chooseRunbook(gateway: Gateway, cluster: string, node?: string): Promise<string> {
  const open = await gateway.newestRun(cluster);
  const [first] = recoveries;
  if (open?.status === 'RUNNING')
    return (recoveries.find(({ name }) => name === open.runbook) ?? first!).name;
  return chooseRecovery(gateway.diagnose(cluster, { timeoutMs: DIAGNOSIS_TIMEOUT_MS }), node);
}

function requireMaster({ clusters }: ApiDependencies, cluster: string, node: string | undefined): void {
  const masters = Object.keys(clusters[cluster]?.masters ?? {});
  if (node === undefined || masters.includes(node)) return;
  throw failure('UnknownNode', {
    what: `${cluster} has no master ${node}. Known masters: ${masters.join(', ')}.`,
  });
}
