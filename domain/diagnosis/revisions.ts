import { componentOfPod } from '../cluster/host/programs.ts';
import type { MasterObservation, MirrorPod, Observation } from '../cluster/observation.ts';
import type { NodeRevisions, StaticPodOperator } from '../cluster/platform-view.ts';
import { existing, valueOf } from '../cluster/reading.ts';
import { isWithinMinutes } from './definition.ts';
import { operatorNames } from './overview/impact.ts';
import { programNames } from './programs.ts';

/** Tells a stuck rollout of a static pod revision from a normal one. The diagnosis and StaticPodRevision share it. */

export type OperatorKind = StaticPodOperator['kind'];

export interface StuckRevision {
  operator: StaticPodOperator;
  status: NodeRevisions;
  /** What went wrong, as a clause: `its installer has failed 4 times`. */
  problem: string;
  /** The installer's own errors, or the operator's if the installer did not run. */
  errors: string[];
}

/** What the rules need to know about the masters. */
export interface RolloutView {
  at: string;
  masters: (Pick<MasterObservation, 'name' | 'mirrorPods'> & Partial<Pick<MasterObservation, 'kubelet'>>)[];
}

/** A normal rollout can include a failed installer, because the API may be restarting. The operator retries it. */
const stuckAfterFailures = 3;
/** The operator waits at most ten minutes before a retry, and the new pod then needs a few minutes. */
const retryMinutes = 15;
/** As for RevisionRollOut, which reports the rollout as normal until then. */
const conditionMinutes = 5;

/** The stuck revisions of the API server, the controller manager and the scheduler. etcd has its own findings. */
export function stuckRevisions(observation: Observation): StuckRevision[] {
  return (existing(observation.platform.operators) ?? [])
    .filter(({ kind }) => kind !== 'etcd')
    .flatMap((operator) => stuckRevisionOf(operator, observation) ?? []);
}

/** Only the latest revision can be stuck, because the operator abandons an older one. */
export function stuckRevisionOf(operator: StaticPodOperator, view: RolloutView): StuckRevision | undefined {
  for (const status of operator.nodeStatuses) {
    if (status.currentRevision >= operator.latestAvailableRevision) continue;
    const found = reportedByCondition(operator, status, view) ?? reportedByFailure(operator, status, view);
    if (found) return { operator, status, ...found };
  }
  return undefined;
}

type Report = Pick<StuckRevision, 'problem' | 'errors'>;

/** An installer that never starts, or a pod that never appears, does not count as a failure in `nodeStatuses`. */
function reportedByCondition(
  { conditions, latestAvailableRevision: revision }: StaticPodOperator,
  { nodeName, targetRevision }: NodeRevisions,
  { at }: RolloutView,
): Report | undefined {
  if (targetRevision !== revision) return undefined;
  const messagesOf = (type: RegExp, ...parts: string[]) =>
    conditions
      .filter(
        (one) => type.test(one.type) && one.status === 'True' && isOlder(one.since, at, conditionMinutes),
      )
      .map(({ message }) => message)
      .filter((message) => parts.every((part) => message.includes(part)));
  const pending = messagesOf(/^InstallerPod/, `"installer-${revision}-`, `on node "${nodeName}"`);
  if (pending.length > 0) return { problem: 'its installer pod does not start', errors: pending };
  const missing = messagesOf(/^MissingStaticPod/, `revision: ${revision} on node: "${nodeName}"`);
  if (missing.length === 0) return undefined;
  return { problem: 'its installer has finished, but the new pod has not appeared', errors: missing };
}

function reportedByFailure(
  operator: StaticPodOperator,
  status: NodeRevisions,
  view: RolloutView,
): Report | undefined {
  const { lastFailedCount: count = 0, lastFailedReason, lastFailedRevisionErrors: errors = [] } = status;
  if (status.lastFailedRevision !== operator.latestAvailableRevision) return undefined;
  if (lastFailedReason === 'OperandFailedFallback')
    return { problem: 'the new pod did not become ready, so an earlier revision was started again', errors };
  if (count < stuckAfterFailures && !isOlder(status.lastFailedTime, view.at, retryMinutes)) return undefined;
  if (lastFailedReason === 'OperandFailed') return { problem: 'the new pod has failed', errors };
  if (hasRetrySucceeded(operator, status.nodeName, view)) return undefined;
  return { problem: `its installer has failed ${count === 1 ? 'once' : `${count} times`}`, errors };
}

/** The operator reports a failure until the new pod is ready, which is minutes after a retry has installed it. */
function hasRetrySucceeded(operator: StaticPodOperator, node: string, { masters }: RolloutView): boolean {
  const master = masters.find(({ name }) => name === node);
  if (!master) return false;
  const manifest = valueOf(master.kubelet)?.manifests.find(
    ({ file }) => file === `${operatorNames[operator.kind]}-pod.yaml`,
  );
  return (
    manifest?.writtenSince !== undefined ||
    operandOn(master, operator.kind)?.revision === operator.latestAvailableRevision
  );
}

function isOlder(time: string | undefined, at: string, minutes: number): boolean {
  return Boolean(time) && !isWithinMinutes(time, at, minutes);
}

/** The mirror pod that this operator manages on the master. */
export function operandOn(
  { name, mirrorPods }: RolloutView['masters'][number],
  kind: OperatorKind,
): MirrorPod | undefined {
  return valueOf(mirrorPods)?.find((pod) => componentOfPod(pod.name, name) === operatorNames[kind]);
}

/** `the API server`. */
export function operandName(kind: OperatorKind): string {
  return programNames[operatorNames[kind]];
}

/** `revision 9 of the API server is stuck on master-1`. It stays the same as long as the fault does. */
export function describeStuck({ operator, status }: StuckRevision): string {
  const { kind, latestAvailableRevision } = operator;
  return `revision ${latestAvailableRevision} of ${operandName(kind)} is stuck on ${status.nodeName}`;
}

/** The revisions on each master, one line each. */
export function revisionFacts({ kind, latestAvailableRevision, nodeStatuses }: StaticPodOperator): string[] {
  return nodeStatuses.map((status) => {
    const { nodeName, currentRevision, targetRevision, lastFailedRevision } = status;
    const { lastFailedReason = 'no reason', lastFailedCount = 0 } = status;
    const target = targetRevision === 0 ? '' : `, target ${targetRevision}`;
    const failed =
      lastFailedRevision > currentRevision
        ? `, ${lastFailedRevision} failed (${lastFailedReason}, count ${lastFailedCount})`
        : '';
    return `${operatorNames[kind]} on ${nodeName}: revision ${currentRevision} of ${latestAvailableRevision}${target}${failed}`;
  });
}

/** The value records the stuck revision, so that any later run can tell whether the forced one was ever installed. */
export function redeploymentReason({ runId, revision }: { runId: string; revision: number }): string {
  return `control-plane-recovery run ${runId} after revision ${revision}`;
}

/** Whether cpr has forced a revision, and a master has installed neither that one nor a later one. */
export function isForcedRevisionPending({
  forceRedeploymentReason = '',
  nodeStatuses,
}: StaticPodOperator): boolean {
  const [, after] =
    /^control-plane-recovery run \S+ after revision (\d+)$/.exec(forceRedeploymentReason) ?? [];
  return after !== undefined && nodeStatuses.some(({ currentRevision }) => currentRevision <= Number(after));
}
