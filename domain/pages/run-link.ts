/** The URL of a run's page in the Web UI. `webUi` is the Web UI's base URL. */
export function runLink(
  { webUi, namespace }: { webUi: string; namespace: string },
  { workflowId, runId }: { workflowId: string; runId: string },
): string {
  const base = webUi.replace(/\/+$/, '');
  return `${base}/namespaces/${namespace}/workflows/${encodeURIComponent(workflowId)}/${runId}/user-metadata`;
}

/** The URL of a run on the approval page. Without a run, the link leads to the cluster's open run or its status. */
export function approvalLink(
  origin: string,
  { cluster, runId }: { cluster: string; runId?: string | undefined },
): string {
  const run = runId === undefined ? '' : `/runs/${encodeURIComponent(runId)}`;
  return `${origin}/clusters/${encodeURIComponent(cluster)}${run}`;
}

/** The URL of the Web UI's list of workflows, without health checks, notifications and other housekeeping. */
export function recoveriesLink({ webUi, namespace }: { webUi: string; namespace: string }): string {
  const query = encodeURIComponent('WorkflowId STARTS_WITH "recovery/"');
  return `${webUi.replace(/\/+$/, '')}/namespaces/${namespace}/workflows?query=${query}`;
}
