import type {
  BareMetalHost,
  ClusterOperator,
  Metal3,
  NodeRevisions,
  StaticPodOperator,
} from '../../../domain/cluster/platform-view.ts';
import { redact, verbatim } from '../../common/redact.ts';
import type { Condition, PodObject } from '../../connections/objects/objects.ts';
import type {
  BareMetalHostObject,
  ClusterOperatorObject,
  DeploymentObject,
  StaticPodOperatorObject,
} from '../../connections/objects/platform-objects.ts';
import { isHostSettled } from '../../connections/objects/table-views.ts';
import { conditionOf, parseCondition, timeOf } from '../control-plane/parse/objects.ts';
import { parseConditions, parseNodeStatuses } from './parse-platform.ts';

/** Converts OpenShift operator objects to domain types. */

/** Conditions about guard pods, nodes, installers and static pods; the others do not depend on a kubelet. */
const nodeConditionPattern =
  /^(Guard|Node|MissingStaticPod|InstallerPod|NodeInstaller|StaticPods?|Installer)\w*Degraded$/;

export function parseStaticPodOperator(
  kind: StaticPodOperator['kind'],
  { spec, status = {} }: StaticPodOperatorObject,
): StaticPodOperator {
  const { managementState, forceRedeploymentReason } = spec ?? {};
  return {
    kind,
    ...(managementState ? { managementState: redact(managementState, 40) } : {}),
    ...(forceRedeploymentReason ? { forceRedeploymentReason: redact(forceRedeploymentReason, 200) } : {}),
    latestAvailableRevision: status.latestAvailableRevision ?? 0,
    nodeStatuses: parseNodeStatuses(status.nodeStatuses).map((node, index) =>
      withFailure(node, status.nodeStatuses?.[index]),
    ),
    conditions: parseConditions(status.conditions).filter(({ type }) => nodeConditionPattern.test(type)),
  };
}

/** The operator keeps the last failure indefinitely, also after the node has installed a later revision. */
function withFailure(node: NodeRevisions, written: Partial<NodeRevisions> = {}): NodeRevisions {
  if (node.lastFailedRevision <= node.currentRevision) return node;
  const { lastFailedReason, lastFailedCount, lastFailedRevisionErrors: errors } = written;
  const lastFailedTime = timeOf(written.lastFailedTime);
  return {
    ...node,
    ...(lastFailedReason ? { lastFailedReason: redact(lastFailedReason, 60) } : {}),
    ...(typeof lastFailedCount === 'number' && { lastFailedCount }),
    ...(lastFailedTime !== '' && { lastFailedTime }),
    ...(errors && { lastFailedRevisionErrors: errors.slice(0, 3).map(errorLineOf) }),
  };
}

/** An installer's message is the end of its log. The error is klog's fatal line, which a stack trace may follow. */
function errorLineOf(message: string): string {
  const [, fatal] = /(?:^|\s)F\d{4} [\d:.]+ +\d+ \S+\] (.+)/.exec(message) ?? [];
  return redact(fatal === undefined ? message : `installer: ${fatal}`, 600);
}

/** An operator joins the messages of all its controllers. */
const MESSAGE_LENGTH = 1500;

/** The conditions of a settled operator. A missing condition counts as unhealthy. */
const settled = { Available: 'True', Degraded: 'False', Progressing: 'False' };

export function parseClusterOperator({ metadata = {}, status = {} }: ClusterOperatorObject): ClusterOperator {
  const isWrong = (type: keyof typeof settled) =>
    conditionOf(status.conditions, type)?.status !== settled[type];
  const wrong = (['Available', 'Degraded', 'Progressing'] as const).find(isWrong);
  const condition = wrong && conditionOf(status.conditions, wrong);
  const since = timeOf(condition?.lastTransitionTime);
  return {
    name: verbatim(metadata.name ?? ''),
    available: !isWrong('Available'),
    progressing: isWrong('Progressing'),
    degraded: isWrong('Degraded'),
    message: wrong ? redact(condition?.message ?? `the condition ${wrong} is missing`, MESSAGE_LENGTH) : '',
    ...(since === '' ? {} : { since }),
    ...(wrong === 'Available' && degradationIn(status.conditions)),
  };
}

function degradationIn(conditions: Condition[] | undefined): Pick<ClusterOperator, 'alsoDegraded'> {
  const { status, since, message } = parseCondition(
    conditionOf(conditions, 'Degraded') ?? {},
    MESSAGE_LENGTH,
  );
  return status === 'True' ? { alsoDegraded: { since, message } } : {};
}

export function parseMetal3({ spec = {}, status = {} }: DeploymentObject, pods: PodObject[]): Metal3 {
  return {
    // The API's default.
    desired: spec.replicas ?? 1,
    available: status.availableReplicas ?? 0,
    pods: pods.map((pod) => ({
      name: verbatim(pod.metadata?.name ?? ''),
      node: verbatim(pod.spec?.nodeName ?? ''),
      phase: redact(pod.status?.phase ?? '', 40),
      terminating: pod.metadata?.deletionTimestamp !== undefined,
    })),
  };
}

/** Returns only stuck hosts: those in a transitional state or with an error. */
export function parseHosts(hosts: BareMetalHostObject[]): BareMetalHost[] {
  return hosts.filter((host) => !isHostSettled(host)).map(parseHost);
}

function parseHost({ metadata = {}, status = {} }: BareMetalHostObject): BareMetalHost {
  const open = Object.values(status.operationHistory ?? {}).filter((work) => work?.start && !work.end);
  const starts = open.map((work) => timeOf(work?.start)).toSorted();
  const since = starts.at(-1) ?? '';
  return {
    name: verbatim(metadata.name ?? '', 253),
    state: redact(status.provisioning?.state ?? '', 60),
    error: redact(status.errorMessage ?? '', 300),
    ...(since === '' ? {} : { since }),
  };
}
