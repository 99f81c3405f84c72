import type { WorkflowExecutionDescription } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../domain/approvals/input.ts';

/** What a run's pending activities are waiting for: their last heartbeat details, and the reason for any retry. */
export function waitingIn({ raw }: Pick<WorkflowExecutionDescription, 'raw'>): string[] {
  return (raw.pendingActivities ?? []).flatMap(({ heartbeatDetails, lastFailure, attempt }) => {
    const [payload] = heartbeatDetails?.payloads ?? [];
    const reported = payload && fieldsOf(defaultPayloadConverter.fromPayload(payload))?.['waitingFor'];
    const retry = lastFailure?.message ? [`attempt ${attempt}, last error: ${lastFailure.message}`] : [];
    return (Array.isArray(reported) ? reported.map(String) : []).concat(retry);
  });
}
