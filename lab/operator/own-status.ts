import type { Api } from '../cluster/api/client.ts';
import { CONSTANT_CONDITIONS, withConditions } from './rules/conditions.ts';
import type { Profile } from './rules/profiles.ts';
import type { Condition, NodeStatus, ReportedCondition } from './rules/types.ts';

export const ETCD = '/apis/operator.openshift.io/v1/etcds/cluster';

/** `etcds.operator.openshift.io/cluster` in the API; fields that are zero may be absent. */
export interface EtcdResource {
  spec?: {
    managementState?: string;
    forceRedeploymentReason?: string;
    unsupportedConfigOverrides?: unknown;
  };
  status?: {
    conditions?: Condition[];
    latestAvailableRevision?: number;
    nodeStatuses?: (Partial<NodeStatus> & { nodeName: string })[];
  };
}

/** The operator's status. Controllers update it in memory, and `flush` writes it to the API. */
export interface OperatorStatus {
  conditions(): readonly Condition[];
  latest(): number;
  nodes(): readonly NodeStatus[];
  report(...verdicts: ReportedCondition[]): void;
  setLatest(revision: number): void;
  setNodes(nodes: readonly NodeStatus[]): void;
  flush(api: Api): Promise<void>;
}

/** Resumes from the previous operator's status, so a restart loses only caches. */
export function openStatus({ status }: EtcdResource, { zeroFields }: Profile): OperatorStatus {
  let conditions: readonly Condition[] = status?.conditions ?? [];
  let latest = status?.latestAvailableRevision ?? 0;
  let nodes = (status?.nodeStatuses ?? []).map(readNode);
  let written = '';
  const report = (...verdicts: ReportedCondition[]) => {
    conditions = withConditions(conditions, verdicts, new Date());
  };
  report(...CONSTANT_CONDITIONS);
  return {
    conditions: () => conditions,
    latest: () => latest,
    nodes: () => nodes,
    report,
    setLatest: (revision) => (latest = revision),
    setNodes: (list) => (nodes = [...list]),
    async flush(api) {
      const nodeStatuses = nodes.map((node) => writeNode(node, zeroFields && latest % 2 === 0));
      const body = {
        status: { conditions, latestAvailableRevision: latest, nodeStatuses, readyReplicas: 0 },
      };
      const text = JSON.stringify(body);
      if (text === written) return;
      await api.send('PATCH', `${ETCD}/status`, body);
      written = text;
    },
  };
}

export function newNodeStatus(nodeName: string): NodeStatus {
  return readNode({ nodeName });
}

export function readNode(node: Partial<NodeStatus> & { nodeName: string }): NodeStatus {
  const empty = {
    currentRevision: 0,
    targetRevision: 0,
    lastFailedRevision: 0,
    lastFailedReason: '',
    lastFailedCount: 0,
  };
  return { ...empty, ...node };
}

/**
 * Newer releases sometimes write zero-valued fields and sometimes omit them. The lab writes them at even revisions,
 * so that readers are tested with both forms.
 */
function writeNode(node: NodeStatus, withZeros: boolean): object {
  if (withZeros) return node;
  return Object.fromEntries(Object.entries(node).filter(([, value]) => value !== 0 && value !== ''));
}
