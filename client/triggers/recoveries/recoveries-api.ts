import type { z } from 'zod';
import { ifDefined } from '../../../domain/if-defined.ts';
import { phases } from '../../../domain/pages/run-summary.ts';
import { headingOf } from '../../../domain/pages/summaries.ts';
import type { RecoveryRequest, RunState } from '../../../domain/run/run.ts';
import { defaultRecovery, recoveries } from '../../../domain/runbooks/index.ts';
import { CommandFailure, failure, isFailure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { chooseRecovery, type ChosenRecovery } from '../../runs/choose-recovery.ts';
import { requireParameters, requireRunbook } from '../../runs/require-runbook.ts';
import { runPage } from '../../runs/run-view.ts';
import { followReset } from '../after-reset.ts';
import type { Api, ApiDependencies, ApiRequest, ApiResponse } from '../api.ts';
import { defaultErrorResponse, firstValidationError } from '../refuse.ts';
import { waitOf } from '../wait.ts';
import { describeApi, recoveryRequestSchema, type RecoveryResponse } from './openapi.ts';

/** The client waits for the diagnosis, and most clients time out after 30 seconds. */
const DIAGNOSIS_TIMEOUT_MS = 20_000;

const NO_WORKER = 'No worker is responding, so it waits for one.';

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
  requirePossibleRunbook(dependencies, parsed.data.runbook);
  const parameters = await parametersOf(dependencies, cluster, parsed.data);
  const gateway = await dependencies.connect();
  const request: RecoveryRequest = {
    cluster,
    requester: call.caller,
    origin: 'trigger',
    ...ifDefined({ node, reason, parameters }),
  };
  const { runbook, unrepairable } = await chooseRunbook(gateway, cluster, parsed.data);
  const { started, ...run } = await gateway.startRecovery(
    { ...request, ...(unrepairable && { unrepairable }) },
    runbook,
  );
  // A joined run has an earlier start time.
  const known = started ? undefined : await gateway.newestRun(cluster);
  const summary: RunSummary = known ?? { ...run, runbook, status: 'RUNNING', startedAt: new Date() };
  const described = await describeRecovery(gateway, summary, call.base);
  // Temporal still lists a worker for a while after it has died.
  const isStalled = described.waitsFor === waitOf(cluster, undefined).waitsFor;
  const ifStarted = isStalled ? described.sentence : describeStart(cluster, runbook, unrepairable);
  const sentence = started ? ifStarted : `Joined the open recovery: ${described.sentence}`;
  const body = { ...described, sentence };
  return { status: started ? 202 : 200, headers: { location: described.address }, body };
}

/** Without custom runbooks, a wrong name is rejected even if Temporal or the worker is down, because no retry can help. */
function requirePossibleRunbook({ hasCustomRunbooks }: ApiDependencies, runbook: string | undefined): void {
  const names = recoveries.map(({ name }) => name);
  if (runbook === undefined || hasCustomRunbooks || names.includes(runbook)) return;
  throw failure('BadUsage', {
    what: `Invalid request body: \`runbook\`: expected one of ${names.join(', ')}. This server's inventory lists no custom runbooks.`,
  });
}

/** Checks `runbook`, and returns the values of its parameters. */
async function parametersOf(
  { connect }: ApiDependencies,
  cluster: string,
  { runbook, parameters }: z.output<typeof recoveryRequestSchema>,
) {
  if (runbook !== undefined)
    return requireParameters(runbook, await requireRunbook(connect, cluster, runbook), parameters);
  if (parameters === undefined) return undefined;
  throw failure('BadUsage', { what: 'Invalid request body: `parameters` requires `runbook`.' });
}

function describeStart(
  cluster: string,
  runbook: string,
  unrepairable: ChosenRecovery['unrepairable'],
): string {
  if (unrepairable) return `No runbook applies. ${unrepairable.cause} ${unrepairable.next}`;
  return `Started ${runbook} on ${cluster}. The recovery inspects the cluster and makes a plan; nothing is changed until the plan is approved.`;
}

/** Like `cpr recover`: the open recovery's runbook, or the diagnosed one. Any other open runbook causes a refusal. */
async function chooseRunbook(
  gateway: Gateway,
  cluster: string,
  { runbook, node }: { runbook?: string | undefined; node?: string | undefined },
): Promise<ChosenRecovery> {
  if (runbook !== undefined) return { runbook };
  const open = await gateway.newestRun(cluster);
  if (open?.status === 'RUNNING')
    return { runbook: (recoveries.find(({ name }) => name === open.runbook) ?? defaultRecovery).name };
  return chooseRecovery(gateway.diagnose(cluster, { timeoutMs: DIAGNOSIS_TIMEOUT_MS }), node);
}

function requireMaster({ clusters }: ApiDependencies, cluster: string, node: string | undefined): void {
  const masters = Object.keys(clusters[cluster]?.masters ?? {});
  if (node === undefined || masters.includes(node)) return;
  throw failure('UnknownNode', {
    what: `${cluster} has no master ${node}. Known masters: ${masters.join(', ')}.`,
  });
}

/** The full description of a recovery. If no worker responds, an open recovery is described without its phase. */
async function describeRecovery(gateway: Gateway, run: RunSummary, base: string): Promise<RecoveryResponse> {
  const summary = summarizeRecovery(gateway, run, base);
  try {
    if (run.status !== 'RUNNING') {
      const { outcome } = await gateway.result(run);
      const status = outcome.status === 'terminated' ? summary.status : outcome.status;
      return { ...summary, status, sentence: outcome.sentence };
    }
    const state = await gateway.state(run);
    return { ...summary, sentence: sentenceOf(state), ...waitOf(run.cluster, state) };
  } catch (error) {
    if (run.status === 'RUNNING' && isFailure(error, 'NoWorker'))
      return { ...summary, sentence: `${summary.sentence} ${NO_WORKER}`, ...waitOf(run.cluster, undefined) };
    if (error instanceof CommandFailure) return summary;
    throw error;
  }
}

/** Uses only the data in Temporal's workflow list. */
function summarizeRecovery({ place }: Gateway, run: RunSummary, base: string): RecoveryResponse {
  const { cluster, runbook, runId, startedAt, closedAt, incident } = run;
  const isOpen = run.status === 'RUNNING';
  const page = runPage(place, run);
  const status = isOpen ? 'open' : run.status === 'COMPLETED' ? (incident ?? 'ended') : 'failed';
  const progress = isOpen ? 'is open' : `has finished: ${status}`;
  return {
    id: runId,
    cluster,
    runbook,
    status,
    sentence: `${headingOf({ runbook, cluster })} ${progress}.`,
    startedAt: startedAt.toISOString(),
    ...(closedAt && { endedAt: closedAt.toISOString() }),
    address: `${base}/v1/clusters/${cluster}/recoveries/${runId}`,
    ...ifDefined({ page }),
  };
}

function sentenceOf(state: RunState): string {
  const what = headingOf(state);
  if (state.paused) return `${what} is waiting: recoveries of ${state.cluster} are paused.`;
  return state.phase === 'waiting-for-approval'
    ? `${what} is waiting for approval. Nothing is changed until the plan is approved.`
    : `${what} is ${phases[state.phase]}.`;
}
