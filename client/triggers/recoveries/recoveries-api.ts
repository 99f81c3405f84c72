import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { afterReset } from '../after-reset.ts';
import type { Answer, Api, Call, Desk } from '../api.ts';
import { faultIn, refusePlainly } from '../refuse.ts';
import { recoveryWanted } from './forms.ts';
import { describeApi } from './openapi.ts';
import { startWanted } from './start-recovery.ts';
import { tellBriefly, tellRecovery } from './tell-recovery.ts';

/** The general-purpose recoveries API. See docs/triggers.md. */
export const recoveriesApi: Api = {
  owns: (path) => /^\/v1(\/|$)/.test(path),
  answer,
  refuse: refusePlainly,
};

async function answer(call: Call, desk: Desk): Promise<Answer> {
  const [, ...parts] = call.path.split('/').filter((part) => part !== '');
  const [first, cluster = '', third, id] = parts;
  if (first === 'openapi.json' && parts.length === 1)
    return only(call, { GET: async () => ({ status: 200, body: describeApi(call.base) }) });
  if (first !== 'clusters' || third !== 'recoveries' || parts.length > 4)
    return refusePlainly(
      'NotFound',
      `Path not found: ${call.path}. See /v1/openapi.json for the available endpoints.`,
    );
  if (!Object.hasOwn(desk.clusters, cluster))
    return refusePlainly('NotFound', `Cluster ${cluster} is not in this server's inventory.`);
  if (id !== undefined)
    return only(call, { GET: async () => tellOne(call, await desk.connect(), cluster, id) });
  return only(call, {
    GET: async () => tellAll(call, await desk.connect(), cluster),
    POST: () => start(call, desk, cluster),
  });
}

async function only(
  { method, path }: Call,
  methods: Partial<Record<string, () => Promise<Answer>>>,
): Promise<Answer> {
  const work = Object.hasOwn(methods, method) ? methods[method] : undefined;
  if (work) return work();
  const allow = Object.keys(methods).join(', ');
  return { ...refusePlainly('WrongMethod', `${path} accepts ${allow}, not ${method}.`), headers: { allow } };
}

async function tellAll({ base }: Call, gateway: Gateway, cluster: string): Promise<Answer> {
  const runs = await gateway.recentRuns(cluster);
  return { status: 200, body: { recoveries: runs.map((run) => tellBriefly(gateway, run, base)) } };
}

async function tellOne({ base }: Call, gateway: Gateway, cluster: string, id: string): Promise<Answer> {
  const run = await gateway.runWithId(cluster, id);
  if (!run)
    return refusePlainly(
      'NotFound',
      `Recovery ${id} of ${cluster} was not found, or is no longer retained by Temporal.`,
    );
  return { status: 200, body: await tellRecovery(gateway, await afterReset(gateway, run), base) };
}

async function start(call: Call, desk: Desk, cluster: string): Promise<Answer> {
  const wanted = recoveryWanted.safeParse(call.body ?? {});
  if (!wanted.success) return refusePlainly('BadRequest', `Invalid request body: ${faultIn(wanted.error)}.`);
  requireMaster(desk, cluster, wanted.data.node);
  const gateway = await desk.connect();
  const { started, ...run } = await startWanted(gateway, cluster, call.caller, wanted.data);
  // A joined run has an earlier start time.
  const known = started ? undefined : await gateway.newestRun(cluster);
  const summary: RunSummary = known ?? { ...run, status: 'RUNNING', startedAt: new Date() };
  const told = await tellRecovery(gateway, summary, call.base);
  const sentence = started
    ? `Started ${run.runbook} on ${cluster}. The recovery inspects the cluster and makes a plan; nothing is changed until the plan is approved.`
    : `Joined the open recovery: ${told.sentence}`;
  const body = { ...told, sentence };
  return { status: started ? 202 : 200, headers: { location: told.address }, body };
}

function requireMaster({ clusters }: Desk, cluster: string, node: string | undefined): void {
  const masters = Object.keys(clusters[cluster]?.masters ?? {});
  if (node === undefined || masters.includes(node)) return;
  throw failure('UnknownNode', {
    what: `${cluster} has no master ${node}. Known masters: ${masters.join(', ')}.`,
  });
}
