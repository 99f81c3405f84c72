import { PAGE } from '../../../worker/temporal/scheduled-checks.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import type { RunFilter, RunSummary } from '../../gateway.ts';
import type { Session } from '../connection/connect.ts';
import { translated } from '../connection/errors.ts';
import { withinDeadline } from './messaging.ts';
import { summarize } from './recoveries.ts';

/** Matches by workflow ID, because a client does not know the workflow types of custom runbooks. */
const allRecoveries = `WorkflowId STARTS_WITH ${quoted(recoveryWorkflowId(''))}`;

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Temporal lists open runs first, and then the most recently closed. The result is sorted by start, newest first. */
export function listRuns(
  { client, place }: Session,
  { cluster, runbook, open, limit }: RunFilter,
): Promise<RunSummary[]> {
  const conditions = [
    cluster === undefined ? allRecoveries : `WorkflowId = ${quoted(recoveryWorkflowId(cluster))}`,
  ];
  if (runbook !== undefined) conditions.push(`WorkflowType = ${quoted(runbook)}`);
  if (open) conditions.push(`ExecutionStatus = 'Running'`);
  const query = conditions.join(' AND ');
  const doing = cluster === undefined ? 'list the recoveries' : `list the recoveries of ${cluster}`;
  return translated({ place, cluster: cluster ?? '', doing }, async () => {
    const prefix = recoveryWorkflowId('');
    const runs: RunSummary[] = [];
    for await (const info of client.workflow.list({ query, pageSize: Math.min(limit, PAGE) })) {
      const [incident] = info.searchAttributes['IncidentState'] ?? [];
      const [phase] = info.searchAttributes['RunbookPhase'] ?? [];
      runs.push({
        ...summarize(info, info.workflowId.slice(prefix.length)),
        ...(incident ? { incident: String(incident) } : {}),
        ...(phase ? { phase: String(phase) } : {}),
      });
      if (runs.length === limit) break;
    }
    return runs.sort((a, b) => b.startedAt.getTime() - a.startedAt.getTime());
  });
}

/** Beyond this, listing takes longer than asking about each cluster. */
const MAX_PAGES = 5;

export function retainedWorkflowIds(session: Session): Promise<Set<string> | undefined> {
  const { client, place } = session;
  const query = `${allRecoveries} OR WorkflowType = 'Brake'`;
  return translated({ place, cluster: '', doing: 'list the recoveries and pauses' }, async () => {
    const ids = new Set<string>();
    let token: Uint8Array = new Uint8Array();
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const request = { namespace: place.namespace, query, pageSize: PAGE, nextPageToken: token };
      const page = await withinDeadline(session, () =>
        client.workflowService.listWorkflowExecutions(request),
      );
      for (const { execution } of page.executions) ids.add(execution?.workflowId ?? '');
      token = page.nextPageToken;
      if (token.length === 0) return ids;
    }
    return undefined;
  });
}

/** A guard can outlive the record of the run that started it, so guards are listed by their type. */
export function openGuardIds(session: Session): Promise<string[]> {
  const query = "WorkflowType IN ('OldMemberGuard', 'ReplacedMasterGuard') AND ExecutionStatus = 'Running'";
  return translated({ place: session.place, cluster: '', doing: 'list the guards of old masters' }, () =>
    withinDeadline(session, async () => {
      const guards = await Array.fromAsync(session.client.workflow.list({ query }));
      return guards.map(({ workflowId }) => workflowId);
    }),
  );
}
