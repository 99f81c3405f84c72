import { setImmediate } from 'node:timers/promises';
import type { OperatorCondition } from '../../../../domain/cluster/etcd/operator/operator.ts';
import { clientSigner, servingSigner } from '../../../../domain/cluster/kubelet/names.ts';
import type {
  BootstrapSecret,
  ClientCsr,
  MirrorPod,
  NodeStatus,
  PendingKubeletCsr,
  Signer,
  WorkerNode,
} from '../../../../domain/cluster/observation.ts';
import type { OperatorPods } from '../../../../domain/cluster/platform-view.ts';
import { ifDefined } from '../../../../domain/if-defined.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import type {
  Condition,
  CsrObject,
  LeaseObject,
  NodeObject,
  ObjectMeta,
  PodObject,
  SecretObject,
} from '../../../connections/objects/objects.ts';
import { readCsrSubject } from './certificates.ts';

/** Converts Kubernetes objects to domain types. */

const masterLabels = ['node-role.kubernetes.io/master', 'node-role.kubernetes.io/control-plane'];
const arbiterLabel = 'node-role.kubernetes.io/arbiter';

export function parseNode({ metadata = {}, status }: NodeObject, lease?: LeaseObject): NodeStatus {
  const renewed = lease?.spec?.renewTime;
  const ready = parseCondition(conditionOf(status?.conditions, 'Ready') ?? {}, 300);
  return {
    uid: metadata.uid ?? '',
    isMaster: masterLabels.some((label) => label in (metadata.labels ?? {})),
    ...(arbiterLabel in (metadata.labels ?? {}) ? { isArbiter: true } : {}),
    ...(ready.since === '' ? {} : { readySince: ready.since }),
    ready: ready.status,
    readyReason: ready.reason,
    readyMessage: ready.message,
    ...(renewed === undefined ? {} : { leaseRenewedAt: timeOf(renewed) || redact(renewed, 40) }),
    ...parseMachineConfig(metadata.annotations),
  };
}

function parseMachineConfig(annotations: Record<string, string> = {}): Pick<NodeStatus, 'machineConfig'> {
  const [current, desired, state, reason] = ['currentConfig', 'desiredConfig', 'state', 'reason'].map(
    (name) => annotations[`machineconfiguration.openshift.io/${name}`],
  );
  if (!current || !desired) return {};
  const error = state === 'Degraded' && reason && { error: redact(reason) };
  return { machineConfig: { current: verbatim(current, 253), desired: verbatim(desired, 253), ...error } };
}

/** The pressure conditions that are True. */
export function parsePressure({ status }: NodeObject): string[] {
  return ['DiskPressure', 'MemoryPressure', 'PIDPressure'].filter(
    (type) => conditionOf(status?.conditions, type)?.status === 'True',
  );
}

/** Every Node that is not in `masters`. */
export function parseWorkers(nodes: NodeObject[], masters: string[]): WorkerNode[] {
  return nodes.flatMap((node) => {
    const name = verbatim(node.metadata?.name ?? '', 253);
    if (masters.includes(name)) return [];
    const { ready, isMaster } = parseNode(node);
    return { name, ready, cordoned: node.spec?.unschedulable === true, ...(isMaster && { isMaster }) };
  });
}

const mirrorAnnotation = 'kubernetes.io/config.mirror';

/** The mirror pods of a node's static pods. */
export function parseMirrorPods(pods: PodObject[]): MirrorPod[] {
  return pods.flatMap((pod) => {
    const configHash = pod.metadata?.annotations?.[mirrorAnnotation];
    return configHash === undefined ? [] : parseMirrorPod(pod, verbatim(configHash, 100));
  });
}

function parseMirrorPod(pod: PodObject, configHash: string): MirrorPod {
  const { namespace = '', name = '', uid = '', deletionTimestamp, labels } = pod.metadata ?? {};
  const statusTime = statusTimeOf(pod);
  return {
    namespace,
    name,
    uid,
    configHash,
    ...revisionIn(labels),
    phase: redact(pod.status?.phase ?? '', 40),
    ready: conditionOf(pod.status?.conditions, 'Ready')?.status === 'True',
    ...ifDefined({ statusTime }),
    terminating: deletionTimestamp !== undefined,
  };
}

function revisionIn({ revision = '' }: Record<string, string> = {}): Pick<MirrorPod, 'revision'> {
  return /^\d{1,9}$/.test(revision) ? { revision: Number(revision) } : {};
}

/**
 * When the kubelet last wrote the pod's status. The newest condition is unreliable: the node controller sets Ready to
 * False for pods on an unreachable node, which would make a dead pod appear recently updated.
 */
function statusTimeOf(pod: PodObject): string | undefined {
  const byKubelet = (pod.metadata?.managedFields ?? []).filter(
    ({ manager, subresource }) => manager === 'kubelet' && subresource === 'status',
  );
  if (pod.metadata?.managedFields !== undefined) return newest(byKubelet.map(({ time }) => time));
  return newest([
    pod.status?.startTime,
    ...(pod.status?.containerStatuses ?? []).map(({ state }) => state?.running?.startedAt),
  ]);
}

/** Guard pods on this node, and installer pods that its kubelet has not acknowledged. */
export function parseOperatorPods(pods: PodObject[], node: string): OperatorPods {
  const named = pods.map((pod) => ({ pod, ...nameOf(pod) }));
  return {
    guards: named
      .filter(({ name }) => name.endsWith(`-guard-${node}`))
      .map(({ pod, namespace, name }) => ({
        namespace,
        name,
        ready: conditionOf(pod.status?.conditions, 'Ready')?.status === 'True',
      })),
    unacknowledged: named
      .filter(({ pod, name }) => isInstaller(name, node) && isUnacknowledged(pod))
      .map(({ pod, namespace, name }) => ({
        namespace,
        name,
        createdAt: timeOf(pod.metadata?.creationTimestamp),
      })),
  };
}

function nameOf({ metadata }: PodObject): { namespace: string; name: string } {
  return { namespace: verbatim(metadata?.namespace ?? ''), name: verbatim(metadata?.name ?? '') };
}

/** `installer-7-master-1`, and `installer-7-retry-1-master-1` after a failure. */
function isInstaller(name: string, node: string): boolean {
  return /^installer-\d+-(retry-\d+-)?$/.test(name.slice(0, -node.length)) && name.endsWith(node);
}

function isUnacknowledged({ metadata, status }: PodObject): boolean {
  const isPending = status?.phase === 'Pending' && status.startTime === undefined;
  return isPending && metadata?.deletionTimestamp === undefined;
}

/** Alive if the Lease was renewed within its duration, plus ten seconds for clock skew and API latency. */
export function parseSigner(lease: LeaseObject, nowMs: number): Signer {
  const { holderIdentity = '', renewTime = '', leaseDurationSeconds = 0 } = lease.spec ?? {};
  const renewedMs = Date.parse(renewTime);
  return {
    leaseHolder: redact(holderIdentity, 200),
    leaseRenewedAt: timeOf(renewTime),
    leaseDurationSeconds,
    alive: holderIdentity !== '' && nowMs - renewedMs < leaseDurationSeconds * 1000 + 10_000,
  };
}

/**
 * Stands in for the subject of a CSR that cannot be parsed. It has alternative names and no common name, so it never
 * matches an approved plan.
 */
const unreadableCsr = { commonName: '', organizations: [], hasSubjectAlternativeNames: true };

export function parseCsr({ metadata = {}, spec = {}, status = {} }: CsrObject): ClientCsr {
  return {
    ...identityOf(metadata),
    signerName: verbatim(spec.signerName ?? ''),
    requester: verbatim(spec.username ?? ''),
    requesterGroups: (spec.groups ?? []).map((group) => verbatim(group)),
    usages: (spec.usages ?? []).map((usage) => verbatim(usage)),
    ...(readCsrSubject(spec.request ?? '') ?? unreadableCsr),
    state: stateOf(status.conditions),
    issued: (status.certificate ?? '') !== '',
  };
}

/** Parsing thousands of CSRs takes seconds, so yield to heartbeats and other work. */
export async function parseCsrs(objects: CsrObject[]): Promise<ClientCsr[]> {
  const parsed: ClientCsr[] = [];
  for (const [index, object] of objects.entries()) {
    if (index % 50 === 49) await setImmediate();
    parsed.push(parseCsr(object));
  }
  return parsed;
}

const kindsOfSigner = new Map<string, PendingKubeletCsr['kind']>([
  [clientSigner, 'client'],
  [servingSigner, 'serving'],
]);

/** Kubelet CSRs that are neither approved nor denied. */
export function parsePendingCsrs(objects: CsrObject[]): PendingKubeletCsr[] {
  return objects.flatMap((object) => {
    const kind = kindsOfSigner.get(object.spec?.signerName ?? '');
    if (kind === undefined || stateOf(object.status?.conditions) !== 'Pending') return [];
    const { name, createdAt, requester, commonName } = parseCsr(object);
    // A CSR read from a table row has no subject, but a serving certificate is requested by the node itself.
    const [, node] = /^system:node:(.+)$/.exec(commonName || requester) ?? [];
    return { name: verbatim(name, 253), kind, requester, createdAt, ...ifDefined({ node }) };
  });
}

function identityOf({ name = '', uid = '', creationTimestamp = '' }: ObjectMeta) {
  return { name, uid, createdAt: creationTimestamp };
}

function stateOf(conditions: Condition[] | undefined): ClientCsr['state'] {
  if (conditionOf(conditions, 'Denied')) return 'Denied';
  if (conditionOf(conditions, 'Failed')) return 'Failed';
  return conditionOf(conditions, 'Approved') ? 'Approved' : 'Pending';
}

/** Reports only whether a token is present, never the token itself. */
export function parseBootstrapSecret(secret: SecretObject): BootstrapSecret {
  const invalidSince = secret.metadata?.labels?.['kubernetes.io/legacy-token-invalid-since'];
  return {
    namespace: secret.metadata?.namespace ?? '',
    name: secret.metadata?.name ?? '',
    hasToken: (secret.data?.['token'] ?? '') !== '',
    ...(invalidSince === undefined ? {} : { invalidSince: redact(invalidSince, 40) }),
  };
}

export function parseCondition(condition: Condition, messageLength: number): OperatorCondition {
  const { type = '', status, reason = '', message = '', lastTransitionTime } = condition;
  return {
    type: redact(type, 100),
    status: status === 'True' || status === 'False' ? status : 'Unknown',
    reason: redact(reason, 100),
    message: redact(message, messageLength),
    since: timeOf(lastTransitionTime),
  };
}

export function conditionOf(conditions: Condition[] | undefined, type: string): Condition | undefined {
  return conditions?.find((condition) => condition.type === type);
}

function newest(times: (string | undefined)[]): string | undefined {
  const parsed = times.map((time) => Date.parse(time ?? '')).filter((ms) => !Number.isNaN(ms));
  return parsed.length === 0 ? undefined : new Date(Math.max(...parsed)).toISOString();
}

/** ISO 8601 with milliseconds (Kubernetes writes microseconds), or empty for an invalid time. */
export function timeOf(written: string | null | undefined): string {
  const ms = Date.parse(written ?? '');
  return Number.isNaN(ms) ? '' : new Date(ms).toISOString();
}
