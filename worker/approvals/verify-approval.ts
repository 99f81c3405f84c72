import type { Client, WorkflowExecutionDescription } from '@temporalio/client';
import { verifySignature } from '../../activities/engine/approve/verify.ts';
import { firstRunOf } from '../../activities/engine/temporal/executions.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { describeRun } from '../../domain/approvals/pause-reading.ts';
import { clockToleranceMs, type VerifiedSigner } from '../../domain/approvals/signed-fields.ts';
import { standingApprovals } from '../../domain/approvals/standing-approvals.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { Policy } from '../../domain/run/policy/policy.ts';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import { excerpt } from '../../domain/text.ts';
import type { Inventory } from '../config/inventory.ts';
import { approvalPagesOf } from '../config/site.ts';
import type { Caller } from './allowed-changes.ts';
import { approvalsNeeded } from './approvals-needed.ts';
import { type ClaimedApproval, readApproval, type SignedResponse } from './read-approval.ts';
import type { Receipt, Receipts } from './receipts.ts';

/** What the worker trusts: its own inventory, records and clock. */
export interface Verifier {
  inventory: Inventory;
  receipts: Receipts;
  now: () => number;
}

/** `refused` completes the sentence "A new approval is needed: …". */
export type Verification = { receipt: Receipt } | { refused: string };

/**
 * Verifies the latest approval in a recovery's history, and stores its receipt. What Temporal says without a signature
 * can only lead to a refusal. A watchdog may have to act weeks after its run and cannot ask anyone, so for a watchdog
 * the approval does not expire.
 */
export async function verifyApproval(
  verifier: Verifier,
  client: Client,
  request: { cluster: string; run: string; caller: Caller },
): Promise<Verification> {
  const { inventory, receipts } = verifier;
  const { cluster, run, caller } = request;
  const { policy } = inventory.clusters[cluster]!;
  const execution = { workflowId: recoveryWorkflowId(cluster), runId: run };
  const needed = (plan: Plan) => approvalsNeeded(plan, policy);
  const [described, claimed] = await Promise.all([
    describeRun(client.workflow, execution.workflowId, run),
    readApproval(client, execution, needed).catch(undefinedIfNotFound),
  ]);
  if (!described || claimed?.plan.cluster !== cluster)
    return { refused: 'the run has no signed approval of a plan for this cluster' };
  const { plan } = claimed;
  // A receipt that is made only for a watchdog must not use up the approval of a run that is still open.
  const id =
    caller === 'run' || (await receipts.has(claimed.nonce)) ? claimed.nonce : `${claimed.nonce}/watchdog`;
  if (await receipts.has(id)) {
    const receipt = (await receipts.list()).find(
      (one) => one.id === id && (caller === 'watchdog' || one.run === run),
    );
    return receipt ? { receipt } : { refused: 'the approval has already been used' };
  }
  const checked = await checkResponses(verifier, claimed, described, caller);
  if ('refused' in checked) return checked;
  const verifiedAt = new Date(verifier.now()).toISOString();
  const receipt = { id, plan, ...(caller === 'run' && { run }), signers: checked.signers, verifiedAt };
  await receipts.save(receipt);
  return { receipt };
}

async function checkResponses(
  verifier: Verifier,
  { plan, responses }: ClaimedApproval,
  described: WorkflowExecutionDescription,
  caller: Caller,
): Promise<{ signers: VerifiedSigner[] } | { refused: string }> {
  const { cluster } = plan;
  const { policy } = verifier.inventory.clusters[cluster]!;
  const { signed, faults } = await verifySignatures(verifier.inventory, cluster, responses);
  const subject = { cluster, workflow: described.workflowId, firstRun: firstRunOf(described) };
  const faultOf = (response: SignedResponse) =>
    wrongSubject(response, subject) ??
    (caller === 'run' ? wrongTime(response, { verifier, policy, described }) : undefined);
  const standing = standingApprovals(signed);
  faults.push(...standing.flatMap((response) => faultOf(response) ?? []));
  // Two names that share a key count as one person.
  const byKey = new Map(
    standing.filter((one) => faultOf(one) === undefined).map(({ signer }) => [signer.key, signer]),
  );
  const needed = approvalsNeeded(plan, policy);
  if (byKey.size >= needed) return { signers: [...byKey.values()] };
  return {
    refused:
      faults[0] ?? `this worker found ${byKey.size} of the ${needed} approvals that its policy requires`,
  };
}

function undefinedIfNotFound(error: unknown): undefined {
  if (fieldsOf(error)?.['code'] !== GRPC_NOT_FOUND) throw error;
}

const GRPC_NOT_FOUND = 5;

async function verifySignatures(inventory: Inventory, cluster: string, responses: SignedResponse[]) {
  const { approvers } = inventory.clusters[cluster]!;
  const signed: (SignedResponse & { signer: VerifiedSigner })[] = [];
  const faults: string[] = [];
  for (const response of responses) {
    const signal = AbortSignal.timeout(10_000);
    const verdict = await verifySignature(
      approvers,
      { cluster, ...response },
      signal,
      approvalPagesOf(inventory),
    );
    if (verdict.valid) signed.push({ ...response, signer: verdict.proof });
    else faults.push(`this worker does not accept a signature. ${verdict.sentence.replace(/\.$/, '')}`);
  }
  return { signed, faults };
}

function wrongSubject({ statement }: SignedResponse, subject: Record<string, string>): string | undefined {
  const isOwn = Object.entries(subject).every(([field, value]) => statement[field] === value);
  return isOwn ? undefined : 'the approval was signed for another cluster or another run';
}

function wrongTime(
  { statement, receivedAt }: SignedResponse,
  {
    verifier,
    policy,
    described,
  }: { verifier: Verifier; policy: Policy; described: WorkflowExecutionDescription },
): string | undefined {
  const [issued, expires] = [Date.parse(statement['issued'] ?? ''), Date.parse(statement['expires'] ?? '')];
  const by = excerpt(statement['by']);
  // The first of two approvals may have to wait for the second until the request's deadline.
  const isCurrent = verifier.now() <= expires + policy.gateDeadlineMs + clockToleranceMs;
  if (!isCurrent || receivedAt > expires + clockToleranceMs)
    return `the approval by ${by} expired before the first change`;
  const { since } = verifier.receipts;
  if (!(issued >= since))
    return `the approval by ${by} is older than this worker's record of approvals, which began at ${new Date(since).toISOString()}. This happens after an upgrade from cpr 0.4.0 or older, and after the worker's disk was lost`;
  const wasRestarted = firstRunOf(described) !== described.runId;
  return wasRestarted && issued < described.startTime.getTime()
    ? `the run was reset after the approval by ${by}`
    : undefined;
}
