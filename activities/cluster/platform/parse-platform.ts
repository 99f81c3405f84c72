import type {
  ClusterVersion,
  EtcdOperator,
  Json,
  MachineConfigPool,
  OperatorCondition,
  OperatorNode,
} from '../../../domain/cluster/etcd/operator/operator.ts';
import type { Remediator } from '../../../domain/cluster/platform-view.ts';
import { readOverrideIn } from '../../../domain/overrides/rules.ts';
import { pausesIn } from '../../../domain/run/remediators.ts';
import { redact, verbatim } from '../../common/redact.ts';
import type { Condition } from '../../connections/objects/objects.ts';
import type {
  ClusterVersionObject,
  LabelSelector,
  MachineHealthCheckObject,
  NodeHealthCheckObject,
  PoolObject,
  StaticPodOperatorObject,
} from '../../connections/objects/platform-objects.ts';
import { conditionOf, parseCondition, timeOf } from '../control-plane/parse/objects.ts';

/** Converts OpenShift objects to domain types. A missing required field throws, which makes the reading unknown. */

export function parseEtcdOperator(object: StaticPodOperatorObject): EtcdOperator {
  const { metadata = {}, spec = {}, status } = object;
  if (!status || status.latestAvailableRevision === undefined)
    throw new Error('the etcd operator has not reported a status yet');
  const overrides = spec.unsupportedConfigOverrides as Json | undefined;
  return {
    resourceVersion: verbatim(metadata.resourceVersion ?? '', 60),
    managementState: redact(spec.managementState ?? '', 40),
    ...(overrides === undefined || overrides === null ? {} : { overrides }),
    lease: readOverrideIn(object, 'etcd-unsafe-override'),
    forceRedeploymentReason: redact(spec.forceRedeploymentReason ?? '', 200),
    latestAvailableRevision: revision(status.latestAvailableRevision),
    nodeStatuses: parseNodeStatuses(status.nodeStatuses),
    conditions: parseConditions(status.conditions),
  };
}

export function parseNodeStatuses(
  statuses: NonNullable<StaticPodOperatorObject['status']>['nodeStatuses'] = [],
): OperatorNode[] {
  return statuses.map(({ nodeName = '', currentRevision, targetRevision, lastFailedRevision }) => ({
    nodeName: verbatim(nodeName, 253),
    currentRevision: revision(currentRevision),
    targetRevision: revision(targetRevision),
    lastFailedRevision: revision(lastFailedRevision),
  }));
}

/** Zero where the field is absent. */
function revision(written: number | undefined): number {
  const value = written ?? 0;
  if (!Number.isSafeInteger(value) || value < 0) throw new Error('a revision is not a number');
  return value;
}

export function parseConditions(conditions: Condition[] = []): OperatorCondition[] {
  return conditions.map((condition) => parseCondition(condition, 600));
}

export function parseClusterVersion({ status = {} }: ClusterVersionObject): ClusterVersion {
  const [newest] = status.history ?? [];
  if (!newest?.version) throw new Error('the ClusterVersion history is empty');
  const failing = parseCondition(conditionOf(status.conditions, 'Failing') ?? {}, 600);
  return {
    ...(failing.status === 'True' && { failing: { since: failing.since, message: failing.message } }),
    version: verbatim(newest.version, 80),
    state: newest.state === 'Completed' ? 'Completed' : 'Partial',
    since: timeOf(newest.startedTime),
    progressing: conditionOf(status.conditions, 'Progressing')?.status !== 'False',
  };
}

/** A pool counts as updating unless it reports Updating=False. */
export function parsePool({ metadata = {}, spec, status = {} }: PoolObject): MachineConfigPool {
  const updating = conditionOf(status.conditions, 'Updating');
  const { status: isDegraded, reason, message } = conditionOf(status.conditions, 'NodeDegraded') ?? {};
  const description = [reason, message].filter(Boolean).join(': ');
  return {
    name: verbatim(metadata.name ?? '', 253),
    updating: updating?.status !== 'False' && !isOnlyWaitingForNodes({ metadata, status }),
    since: timeOf(updating?.lastTransitionTime),
    ...(isDegraded === 'True' ? { degraded: redact(description, 300) } : {}),
    ...(spec?.paused === true && { paused: true }),
  };
}

/**
 * A pool also reports Updating while one of its nodes is cordoned or not ready, even though every node has the latest
 * configuration and none will be rebooted.
 */
function isOnlyWaitingForNodes({ metadata, status }: Required<Omit<PoolObject, 'spec'>>): boolean {
  const { machineCount, updatedMachineCount, readyMachineCount, observedGeneration } = status;
  if (machineCount === undefined || readyMachineCount === undefined) return false;
  const isCurrent = observedGeneration !== undefined && observedGeneration === metadata.generation;
  return isCurrent && updatedMachineCount === machineCount && readyMachineCount < machineCount;
}

export interface RemediatorObjects {
  machineChecks: MachineHealthCheckObject[];
  nodeChecks: NodeHealthCheckObject[];
  /** Labels of the masters' Machines and Nodes. Undefined if unknown, in which case any selector may match. */
  machineLabels: Record<string, string>[] | undefined;
  nodeLabels: Record<string, string>[] | undefined;
}

export function parseRemediators(objects: RemediatorObjects): Remediator[] {
  const { machineChecks, nodeChecks, machineLabels, nodeLabels } = objects;
  return [
    ...machineChecks.map((object) => {
      const namespace = verbatim(object.metadata?.namespace ?? '', 63);
      return remediator('MachineHealthCheck', namespace, object, machineLabels);
    }),
    ...nodeChecks.map((object) => remediator('NodeHealthCheck', '', object, nodeLabels)),
  ];
}

function remediator(
  kind: Remediator['kind'],
  namespace: string,
  object: MachineHealthCheckObject | NodeHealthCheckObject,
  labels: Record<string, string>[] | undefined,
): Remediator {
  const name = verbatim(object.metadata?.name ?? '', 253);
  const coversMasters = !labels || labels.some((ofMaster) => selects(object.spec?.selector, ofMaster));
  return { kind, namespace, name, coversMasters, ...pausesIn(kind, object) };
}

/** Selects as the API server does: an empty selector matches everything. An unknown operator counts as a match. */
function selects(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector = {},
  labels: Record<string, string>,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key = '', operator, values = [] }) => {
      const value = labels[key];
      if (operator === 'Exists') return value !== undefined;
      if (operator === 'DoesNotExist') return value === undefined;
      if (operator === 'In') return value !== undefined && values.includes(value);
      return operator !== 'NotIn' || value === undefined || !values.includes(value);
    })
  );
}
