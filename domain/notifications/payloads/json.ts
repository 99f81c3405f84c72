import type { Message } from '../notification.ts';

/** A flat object with the fields listed in docs/notifications.md. External programs depend on them. */
export function forJsonWebhook({ run, ...message }: Message): object {
  const { runbook, workflowId, runId, status } = run ?? {};
  return { ...message, runbook, workflow: workflowId, run: runId, status };
}
