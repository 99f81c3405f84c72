/** The URL of a run's page in the Web UI. `webUi` is the Web UI's base URL. */
export function runLink(
  { webUi, namespace }: { webUi: string; namespace: string },
  { workflowId, runId }: { workflowId: string; runId: string },
): string {
  const base = webUi.replace(/\/+$/, '');
  return `${base}/namespaces/${namespace}/workflows/${encodeURIComponent(workflowId)}/${runId}/user-metadata`;
}
