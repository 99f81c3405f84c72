import type { Client } from '@temporalio/client';
import { maxResponses } from '../../domain/approvals/approval.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { Statement } from '../../domain/approvals/signed-fields.ts';
import { standingApprovals } from '../../domain/approvals/standing-approvals.ts';
import type { Plan } from '../../domain/run/plan.ts';
import { digestOf } from '../../lib/digest.ts';
import {
  activitiesNewestFirst,
  type CompletedActivity,
  type Execution,
  proposalOf,
} from '../../lib/run-history.ts';

export interface SignedResponse {
  statement: Statement;
  signature: string;
  /** By Temporal's clock, in milliseconds since the epoch. */
  receivedAt: number;
}

/** What a history says about a run's latest approval. Only the plan's digest has been checked. */
export interface ClaimedApproval {
  nonce: string;
  plan: Plan;
  /** The responses to this approval request, oldest first. */
  responses: SignedResponse[];
}

/**
 * A history has the plan as the result of a decision, and each signed response as the input of `verifyStatement`.
 * Reading stops once it has the plan and as many approvals as `needed` asks for.
 */
export async function readApproval(
  client: Client,
  execution: Execution,
  needed: (plan: Plan) => number,
): Promise<ClaimedApproval | undefined> {
  const responses: SignedResponse[] = [];
  const plans = new Map<string | undefined, Plan>();
  let claimed: ClaimedApproval | undefined;
  for await (const activity of activitiesNewestFirst(client, execution)) {
    const [proposal, response] = [await proposalOf(activity), await responseOf(activity)];
    if (fieldsOf(proposal?.plan)) plans.set(digestOf(proposal!.plan), proposal!.plan);
    if (response) responses.unshift(response);
    const { nonce, plan: digest } = responses.findLast(isApproval)?.statement ?? {};
    const plan = plans.get(digest);
    if (!plan || nonce === undefined) continue;
    const own = responses.filter(
      ({ statement }) => statement['nonce'] === nonce && statement['plan'] === digest,
    );
    claimed = { nonce, plan, responses: own };
    if (standingApprovals(own).length >= needed(plan) || responses.length >= MAX_RESPONSES) break;
  }
  return claimed;
}

/** More than an approval request accepts. Each one costs a run of ssh-keygen. */
const MAX_RESPONSES = 2 * maxResponses;

function isApproval({ statement }: SignedResponse): boolean {
  return statement['decision'] === 'approve';
}

/** The recorded result is not trusted. It only skips the signatures that are already known to be invalid. */
async function responseOf(activity: CompletedActivity): Promise<SignedResponse | undefined> {
  if (activity.type !== 'verifyStatement' || fieldsOf(await activity.result())?.['valid'] !== true)
    return undefined;
  const { statement, signature } = fieldsOf(await activity.input()) ?? {};
  const fields = fieldsOf(statement) ?? {};
  const isStatement = Object.values(fields).every((value) => typeof value === 'string');
  if (!isStatement || fields['kind'] !== 'vote' || typeof signature !== 'string') return undefined;
  return { statement: fields as Statement, signature, receivedAt: activity.scheduledAt };
}
