import type { Gateway, RunSummary } from '../../../client/gateway.ts';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import type { AbortRequest, ResolveStep, RunState } from '../../../domain/run/run.ts';
import { healthCheck, incident, startedAt } from './states.ts';

export const run: RunSummary = {
  cluster: 'lab',
  workflowId: 'recovery/lab',
  runId: 'a1b2c3d4-0000-4000-8000-000000000000',
  runbook: 'KubeletAuthRecovery',
  status: 'RUNNING',
  startedAt: new Date(startedAt),
};

/** A fake Temporal with one recovery of `lab`, which advances to the next state on each query. */
export function runThrough(...states: [RunState, ...RunState[]]): Partial<Gateway> {
  const left = [...states];
  const last = states.at(-1)!;
  const next = () => (left.length > 1 ? left.shift()! : last);
  const closed = states.length === 1 && last.outcome !== undefined;
  return {
    newestRun: async () => ({
      ...run,
      ...(closed ? { status: 'COMPLETED', closedAt: new Date(last.outcome!.endedAt) } : {}),
    }),
    diagnose: async () => healthCheck([incident()]),
    startRecovery: async () => ({ ...run, started: true }),
    state: async () => next(),
    result: async () => ({ outcome: last.outcome!, state: last, report: '# Incident\n' }),
    report: async () => '# Incident so far\n',
  };
}

type Sent = ApprovalResponse | AbortRequest | ResolveStep;

/** A run in the given state that accepts and records every message. */
export function acceptingRun(state: RunState) {
  const responses: ApprovalResponse[] = [];
  const sent: Sent[] = [];
  const accept = async (_run: unknown, message: Sent) => {
    sent.push(message);
    return 'Accepted.';
  };
  const respond: Gateway['respond'] = async (_run, response) => {
    responses.push(response);
    sent.push(response);
    return { have: 1, need: 1, sentence: 'Approved: 1 of 1.' };
  };
  return {
    gateway: { ...runThrough(state), respond, abort: accept, resolve: accept },
    votes: responses,
    sent,
  };
}
