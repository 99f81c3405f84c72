import canonicalize from 'canonicalize';
import { z } from 'zod';
import { type ApprovalResponse, defaultReason } from '../../domain/approvals/approval.ts';
import { isBlank } from '../../domain/approvals/input.ts';
import type { Statement } from '../../domain/approvals/signed-fields.ts';
import { type Intent, statementFor, subjectOf } from '../../domain/approvals/statement.ts';
import { needsSignature, validateAbort, validateResolve } from '../../domain/approvals/validate-command.ts';
import { validateResponse } from '../../domain/approvals/validate-response.ts';
import { approvalLink } from '../../domain/pages/run-link.ts';
import { shortRunId } from '../../domain/run/outcome/archived-report.ts';
import type { AbortRequest, ResolveStep, RunState } from '../../domain/run/run.ts';
import { SHORT_EXPIRY_MS } from '../approvals/statement.ts';
import { predatesOpenRun, rowOf } from '../commands/status/health.ts';
import { isFailure } from '../failure.ts';
import type { Gateway, RunRef, RunSummary } from '../gateway.ts';
import { currentReport, currentState } from '../runs/current-state.ts';
import { runPage } from '../runs/run-view.ts';
import { followReset } from '../triggers/after-reset.ts';
import type { ApiResponse } from '../triggers/api.ts';
import { type Choice, intents } from './choices.ts';
import { readCluster } from './clusters.ts';
import { assertionSchema, requestOptions, sshSignature } from './passkeys/webauthn.ts';
import { parseBody, Refusal } from './refusal.ts';
import { clusterView } from './views/cluster.ts';
import { RUN_REFRESH_MS, runView } from './views/run.ts';
import { admit, type Answer, notSignedIn, type Visit } from './visit.ts';

const text = z.string().trim().max(1_000).default('');

const decisionBody = z.strictObject({
  choice: z.enum(Object.keys(intents) as Choice[]),
  /** Identifies the plan or the failure that the page showed. */
  nonce: text,
  reason: text,
  /** The cluster name that the user typed to confirm the plan. */
  cluster: text,
  /** The name that the user entered. It is ignored if the user is signed in. */
  by: text,
  issued: z.iso.datetime().optional(),
  assertion: assertionSchema.optional(),
});

/** The caller must call `admit` first. If the workflow was reset, this finds the run that continues it. */
async function findRun(
  { connect }: Visit,
  cluster: string,
  runId: string,
): Promise<{ gateway: Gateway; run: RunSummary }> {
  const gateway = await connect();
  const run = await gateway.runWithId(cluster, runId);
  if (run) return { gateway, run: await followReset(gateway, run) };
  const next = `If its report was archived, \`cpr report ${cluster} --run ${shortRunId(runId)}\` shows it.`;
  throw new Refusal(404, `Temporal has no such run of ${cluster}. ${next}`);
}

export async function showRun(visit: Visit, cluster: string, runId: string): Promise<Answer> {
  const decider = await admit(visit, cluster);
  const { gateway, run } = await findRun(visit, cluster, runId);
  const [details, workers] = await Promise.all([
    run.status === 'RUNNING' ? readOpen(visit, gateway, run).catch(unlessNoWorker) : readClosed(gateway, run),
    gateway.missingWorkers([cluster]),
  ]);
  if (!details) {
    const view = clusterView(await readCluster(visit, cluster, run), visit.now());
    return { ...view, refreshMs: RUN_REFRESH_MS, isFallback: true };
  }
  const links = { webUi: runPage(gateway.place, run), path: approvalLink('', run) };
  return runView(
    { ...details, ...links, noWorker: workers.clusters.length > 0 || details.state.storedAt !== undefined },
    decider,
    visit.now(),
  );
}

function unlessNoWorker(error: unknown): undefined {
  if (!isFailure(error, 'NoWorker')) throw error;
}

async function readOpen(visit: Visit, gateway: Gateway, run: RunSummary) {
  const { cluster } = run;
  const [state, pause, check] = await Promise.all([
    currentState(gateway, run),
    gateway.pauses.read(cluster),
    // A decision does not depend on the check.
    visit.latestCheck(visit, cluster).catch(() => undefined),
  ]);
  const status = rowOf({ cluster, brake: pause, ...check, run, state }, visit.now());
  return { state, pause, ...(!predatesOpenRun(status) && { status }) };
}

async function readClosed(gateway: Gateway, run: RunSummary) {
  const { state, report } = await gateway.result(run);
  const runs =
    state.outcome?.status === 'superseded' ? await gateway.recentRuns(run.cluster).catch(() => []) : [];
  const successor = runs[runs.findIndex(({ runId }) => runId === run.runId) - 1];
  return { state, report, pause: { state: 'off' } as const, successor };
}

export async function downloadReport(visit: Visit, cluster: string, runId: string): Promise<ApiResponse> {
  await admit(visit, cluster);
  const { gateway, run } = await findRun(visit, cluster, runId);
  const body = (await (run.status === 'RUNNING' ? currentReport(gateway, run) : gateway.result(run))).report;
  const headers = { 'content-disposition': `attachment; filename="${cluster}-${shortRunId(run.runId)}.md"` };
  return { status: 200, headers, body };
}

type Decision = z.infer<typeof decisionBody>;

/**
 * Sends the same statement as `cpr approve`, `resolve` or `abort`. A signed statement takes two requests: the
 * first gets the challenge, and the second sends the assertion. This server only encodes the signature. The
 * cluster's worker verifies it.
 */
export async function decide(visit: Visit, cluster: string, runId: string): Promise<ApiResponse> {
  const { name, isSignedIn, mayDecide } = await admit(visit, cluster);
  if (!mayDecide)
    throw new Refusal(
      403,
      `You have read-only access to ${cluster}. Nothing was sent. Ask an approver to decide.`,
    );
  const decision = parseBody(decisionBody, visit.request.body);
  const { gateway, run } = await findRun(visit, cluster, runId);
  if (run.status !== 'RUNNING') throw new Refusal(409, 'This run has ended. Nothing was sent.');
  const state = await gateway.state(run);
  const intent = intents[decision.choice];
  const { issued = new Date(visit.now()).toISOString(), assertion } = decision;
  const statement = statementOf(state, { ...decision, issued, by: isSignedIn ? name : decision.by });
  if (needsSignature(state, intent)) {
    const { session, origin } = visit;
    if (!session || !isSignedIn) throw notSignedIn();
    if (!assertion) {
      const sign = requestOptions(origin, canonicalize(statement) ?? '', session.credentialId);
      return { status: 200, body: { sign, resend: { issued } } };
    }
    statement['signature'] = sshSignature(session.passkey, assertion, origin);
  }
  requireValid(state, intent, statement, visit.now());
  return { status: 200, body: { sentence: await send(gateway, run, intent, statement) } };
}

function statementOf(state: RunState, decision: Decision & { issued: string }): Statement {
  const { choice, nonce, by, issued } = decision;
  const intent = intents[choice];
  const reason =
    choice === 'approve' ? decision.reason || defaultReason(state.digest ?? '') : decision.reason;
  const expires = new Date(Date.parse(issued) + SHORT_EXPIRY_MS).toISOString();
  const statement = statementFor(state, intent, { by, reason, issued, expires });
  // The statement is built from the current state, which must be the one that the user saw.
  if (!statement || subjectOf(state, intent.kind)?.nonce !== nonce) {
    const what = intent.kind === 'vote' ? 'plan' : 'run';
    throw new Refusal(
      409,
      `The ${what} has changed since this page showed it. Nothing was sent. Reload the page.`,
    );
  }
  requireFields(state, { ...decision, reason });
  return statement;
}

function requireFields(state: RunState, { choice, cluster, by, reason }: Decision): void {
  if (choice === 'approve' && state.gate?.risk !== 'reversible' && cluster !== state.cluster)
    throw new Refusal(400, `This plan cannot be fully rolled back. To approve it, type ${state.cluster}.`);
  if (isBlank(by)) throw new Refusal(400, 'Enter your name.');
  if (isBlank(reason)) throw new Refusal(400, 'Enter a reason. It is recorded in the report.');
}

/**
 * The run also validates the statement. This check is still needed, because Temporal answers a repeated
 * update with its first result, which would look like success.
 */
function requireValid(state: RunState, { kind }: Intent, statement: Statement, now: number): void {
  const at = new Date(now).toISOString();
  const validate = kind === 'resolveStep' ? validateResolve : validateAbort;
  const result =
    kind === 'vote' ? validateResponse(statement, state.gate, at) : validate(statement, state, at);
  if ('refused' in result) throw new Refusal(409, result.sentence);
}

async function send(gateway: Gateway, run: RunRef, { kind }: Intent, statement: Statement): Promise<string> {
  if (kind === 'resolveStep') return gateway.resolve(run, statement as Statement & ResolveStep);
  if (kind !== 'vote') return gateway.abort(run, statement as Statement & AbortRequest);
  const answer = await gateway.respond(run, statement as Statement & ApprovalResponse);
  return typeof answer === 'string' ? answer : answer.sentence;
}
