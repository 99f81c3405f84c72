import type { WorkflowExecutionDescription } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../domain/people/input.ts';

/** What a run's pending activities are waiting for: the details of their last heartbeat, and why they are retried. */
export function waitingIn({ raw }: Pick<WorkflowExecutionDescription, 'raw'>): string[] {
  return (raw.pendingActivities ?? []).flatMap(({ heartbeatDetails, lastFailure, attempt }) => {
    const [payload] = heartbeatDetails?.payloads ?? [];
    const reported = payload && fieldsOf(defaultPayloadConverter.fromPayload(payload))?.['waitingFor'];
    const retry = lastFailure?.message ? [`attempt ${attempt}, after: ${lastFailure.message}`] : [];
    return (Array.isArray(reported) ? reported.map(String) : []).concat(retry);
  });
}
