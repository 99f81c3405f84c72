import { ApplicationFailure, proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import type { PauseRequest } from '../../domain/approvals/pause.ts';
import type { Subject, VerifiedSigner } from '../../domain/approvals/signed-fields.ts';
import { sentStatement } from '../../domain/approvals/statement-checks.ts';
import { signedPauseRefusal } from '../../domain/approvals/validate-pause.ts';
import type { ApprovalMode } from '../../domain/run/policy.ts';
import { brakeWorkflowId, clusterQueue } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';

/** Verifies that the sender may pause recoveries. Otherwise throws, with the refusal name as the error type. */
export async function verifiedPause(
  request: PauseRequest,
): Promise<{ mode: ApprovalMode; proof?: VerifiedSigner }> {
  const { cluster } = request;
  const mode = await modeOf(cluster);
  if (mode !== 'signed') return { mode };
  const subject: Subject = {
    kind: 'pause',
    cluster,
    workflow: brakeWorkflowId(cluster),
    // The request is signed before the workflow has a run ID.
    firstRun: '',
    plan: '',
    nonce: request.nonce ?? '',
  };
  return { mode, proof: await verifyPauseSignature(request, subject) };
}

async function verifyPauseSignature(request: PauseRequest, subject: Subject): Promise<VerifiedSigner> {
  // Use the start time, because the request may have waited for a worker.
  const arrived = workflowInfo().startTime.toISOString();
  const refusal = signedPauseRefusal(request, subject, arrived);
  if (refusal) throw ApplicationFailure.nonRetryable(refusal[1], refusal[0]);
  const { cluster } = subject;
  const verdict = await approvalActivities(cluster).verifyStatement.executeWithOptions(
    labelled(`Verify the signature of ${request.by}`),
    [{ cluster, ...sentStatement(request) }],
  );
  if (verdict.valid) return verdict.proof;
  throw ApplicationFailure.nonRetryable(verdict.sentence, verdict.refused);
}

async function modeOf(cluster: string): Promise<ApprovalMode> {
  const { policy } = await approvalActivities(cluster).readPolicy.executeWithOptions(
    labelled('Read the policy'),
    [{ cluster }],
  );
  return policy.approvals;
}

/** Retries indefinitely, because runs wait until the pause is verified or refused. */
function approvalActivities(cluster: string) {
  return proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    startToCloseTimeout: '30s',
    retry: { initialInterval: '500ms', maximumInterval: '10s', nonRetryableErrorTypes: ['UnknownCluster'] },
  });
}
