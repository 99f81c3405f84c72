import { getExternalWorkflowHandle } from '@temporalio/workflow';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import { followUpWorkflowId } from '../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import type { Run } from '../../engine/run.ts';
import { type FollowUpInput, recoveredSignal } from '../../messages.ts';
import { startDetached } from '../../temporal/start-detached.ts';

/** Starts monitoring a node. An existing follow-up is restarted, because the certificate is new. */
export async function openFollowUp(
  { request }: Run,
  { cluster, target, pins }: KubeletPlan,
): Promise<ActivityResult & { workflowId: string }> {
  const workflowId = followUpWorkflowId(cluster, target);
  const usesTemporaryAdmin = pins.rung === 'R4b';
  const input: FollowUpInput = {
    cluster,
    node: target,
    requester: request.requester,
    lent: usesTemporaryAdmin,
  };
  const started = await startDetached('KubeletFollowUp', workflowId, input, [
    `KubeletFollowUp ${cluster}: ${target}`,
    `Monitors ${target} until its kubelet uses its own identity and has rotated its certificate. Does not hold the lock on ${cluster}.`,
  ]);
  if (started) return { workflowId, changed: true, sentence: `${workflowId} is monitoring ${target}` };
  // If the follow-up closes right now, the step fails and a retry starts a new one.
  await getExternalWorkflowHandle(workflowId).signal(recoveredSignal, { lent: usesTemporaryAdmin });
  const sentence = `${workflowId} was already running and has restarted monitoring`;
  return { workflowId, changed: true, sentence };
}
