import { condition, continueAsNew, setCurrentDetails, setHandler, workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { plain } from '../../domain/pages/markdown.ts';
import type { RecoveryRequest } from '../../domain/run/run.ts';
import type { FollowUpStatus } from '../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import {
  type FollowUpInput,
  type FollowUpState,
  followUpStateQuery,
  recoveredSignal,
  recoveryWorkflowId,
} from '../messages.ts';
import { clusterActivities, decisions, labelled } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { startDetached } from '../temporal/start-detached.ts';

/** Nothing changes immediately after a recovery, so the first check is delayed. */
const firstMs = 20_000;
const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
/** A one-month certificate is first rotated after three weeks, so a daily check is enough. */
const watchMs = { least: 6 * hourMs, most: 24 * hourMs };
const maxChecksPerRun = 20;

/**
 * Monitors a node after a recovery, without the cluster's lock, until the kubelet has rotated its certificate and any
 * temporary cluster-admin credential is gone. Makes no changes itself. Once cluster-admin can be removed, it starts a
 * recovery, which takes the lock and needs its own approval, and starts another if that one does not succeed. Other
 * node faults are left to the health check.
 */
export async function KubeletFollowUp(input: FollowUpInput): Promise<FollowUpState> {
  const state = initialState(input);
  // Counts recoveries of this node. Observations from before the latest one are stale.
  let recoveries = 0;
  setHandler(followUpStateQuery, () => state, {
    description: 'The follow-up still required on this node, as JSON.',
  });
  setHandler(recoveredSignal, (recovered) => {
    recoveries += 1;
    // A manually sent signal may have no fields.
    Object.assign(state, { lent: fieldsOf(recovered)?.lent === true, debt: notChecked });
    delete state.first;
    publishDetails(state);
  });
  for (let checks = 1; ; checks++) {
    const since = recoveries;
    const isNew = () => recoveries !== since;
    if (await condition(isNew, pauseMs(state), { summary: 'Waiting to recheck' })) continue;
    const status = await checkNode(state);
    if (isNew()) continue;
    state.debt = status;
    if (status.certificate !== undefined) {
      const isFirst = state.first === undefined || status.state === 'watching';
      if (isFirst) state.first = status.certificate;
    }
    publishDetails(state);
    if (status.state === 'paid') return state;
    if (status.state === 'owed' && state.lent) await propose(state, input.requester);
    if (checks >= maxChecksPerRun || workflowInfo().continueAsNewSuggested)
      await continueInNewRun(state, input.requester);
  }
}

const notChecked: FollowUpStatus = { state: 'waiting', because: 'the node has not been checked yet' };

function pauseMs({ debt, lent, first }: FollowUpState): number {
  if (debt === notChecked) return first === undefined ? firstMs : watchMs.least;
  if (debt.state === 'watching') {
    const left = Date.parse(debt.notBefore ?? '') - Date.now();
    return Math.min(Math.max(left || 0, watchMs.least), watchMs.most);
  }
  if (!lent) return hourMs;
  return (debt.state === 'owed' ? 15 : 5) * minuteMs;
}

async function checkNode({ cluster, node, first }: FollowUpState): Promise<FollowUpStatus> {
  try {
    const observation = await clusterActivities(cluster).observe.observeControlPlane.executeWithOptions(
      labelled(`Observe ${node}`),
      [{ cluster }],
    );
    return await decisions.judgeDebt.executeWithOptions(labelled('Determine the required follow-up'), [
      { observation, node, ...ifDefined({ first }) },
    ]);
  } catch (error) {
    return { state: 'waiting', because: describeFailure(error).message };
  }
}

async function propose(state: FollowUpState, requester: string): Promise<void> {
  const { cluster, node } = state;
  const request: RecoveryRequest = { cluster, node, requester, origin: 'health-check' };
  // If another recovery holds the lock, the next check retries.
  const started = await startDetached('KubeletAuthRecovery', recoveryWorkflowId(cluster), request, [
    `KubeletAuthRecovery ${cluster}: ${node}`,
    `Follow-up required after a recovery of ${node}: ${plain(state.debt.because)}`,
  ]);
  if (started) state.proposals += 1;
  publishDetails(state);
}

function continueInNewRun(
  { cluster, node, lent, first, proposals }: FollowUpState,
  requester: string,
): Promise<never> {
  const seen = first === undefined ? {} : { first };
  return continueAsNew<typeof KubeletFollowUp>({ cluster, node, requester, lent, proposals, ...seen });
}

function publishDetails({ node, debt, proposals }: FollowUpState): void {
  const proposed = proposals === 0 ? '' : ` Recoveries proposed: ${proposals}.`;
  const labels = { waiting: 'waiting', watching: 'monitoring', owed: 'follow-up required', paid: 'done' };
  setCurrentDetails(`**${labels[debt.state]}** ${plain(node)}: ${plain(debt.because, 500)}.${proposed}`);
}

function initialState(input: unknown): FollowUpState {
  const given: Partial<FollowUpInput> = fieldsOf(input) ?? {};
  const { cluster, node, lent, first, proposals = 0 } = given;
  if (typeof cluster !== 'string' || cluster === '' || typeof node !== 'string' || node === '')
    throw badRequest('Example input: {"cluster":"prod-eu-1","node":"master-1","requester":"you"}');
  const seen = first === undefined ? {} : { first };
  return { cluster, node, lent: lent === true, debt: notChecked, proposals, ...seen };
}
