import { create, remove } from '../../cluster/api/client.ts';
import type { PodObject } from '../../cluster/api/objects.ts';
import { DEFAULT_DELAYS } from '../../platform/delays.ts';
import type { Operator, Sync } from '../context.ts';
import { PODS } from '../objects.ts';
import { newNodeStatus } from '../own-status.ts';
import { installerPod } from '../pods/revision-pods.ts';
import { type Installed, missingPodCondition, pendingInstallerCondition } from '../rules/conditions.ts';
import {
  installerConditions,
  installerName,
  type InstallerState,
  nodeToInstall,
  progressOf,
  retryDelayMs,
} from '../rules/installer.ts';
import type { NodeStatus } from '../rules/types.ts';
import type { View } from '../view.ts';

const SOURCE = 'installer-controller';
/** Seconds. */
const FIRST_WAIT = 2;

/** InstallerController: installs the latest revision one node at a time, regardless of quorum. */
export const syncInstaller: Sync = async (view, operator) => {
  const { ownStatus } = operator;
  const latest = ownStatus.latest();
  if (latest === 0) return;
  const before = view.masters.map(
    ({ name }) => ownStatus.nodes().find(({ nodeName }) => nodeName === name) ?? newNodeStatus(name),
  );
  const nextNode = nodeToInstall(before, latest, view.operands);
  const after = nextNode && (await advance(view, operator, nextNode));
  const nodes = before.map((node) => (node === nextNode && after ? after : node));
  ownStatus.setNodes(nodes);
  ownStatus.report(
    ...installerConditions(nodes, latest, view.operands),
    pendingInstallerCondition(pending(view), new Date()),
    missingPodCondition(installed(view), view.operands, new Date()),
  );
};

async function advance(view: View, operator: Operator, status: NodeStatus): Promise<NodeStatus> {
  const { ownStatus, record, api } = operator;
  const { nodeName } = status;
  const pod = view.pods.find(({ metadata }) => metadata.name === installerName(status));
  const operand = view.operands.find(({ node }) => node === nodeName);
  const after = progressOf({ status, latest: ownStatus.latest(), installer: stateOf(pod), operand });
  if (after.targetRevision > status.targetRevision) {
    const from = status.currentRevision;
    record(
      SOURCE,
      'NodeTargetRevisionChanged',
      `Updating node "${nodeName}" from revision ${from} to ${after.targetRevision}`,
    );
    for (const old of unfinished(view, nodeName)) await remove(api, `${PODS}/${old.metadata.name}`);
    return after;
  }
  if (after.currentRevision !== status.currentRevision) {
    record(SOURCE, 'StaticPodInstallerCompleted', `Successfully installed revision ${after.currentRevision}`);
    const { currentRevision: from } = status;
    record(
      SOURCE,
      'NodeCurrentRevisionChanged',
      `Updated node "${nodeName}" from revision ${from} to ${after.currentRevision} because static pod is ready`,
    );
    return after;
  }
  if (after === status && !pod) await install(view, operator, status);
  return after;
}

async function install(view: View, operator: Operator, status: NodeStatus): Promise<void> {
  const { api, due, images, log } = operator;
  const owner = view.object('configmap', `revision-status-${status.targetRevision}`)?.metadata.uid;
  const delay = status.lastFailedCount > 0 ? retryDelayMs(status.lastFailedCount) : 0;
  if (!owner || !due('installer', installerName(status), delay)) return;
  const wait = isFromInstallation(view, status)
    ? FIRST_WAIT
    : installerWaitSeconds(operator, status.nodeName);
  await create(api, PODS, installerPod({ status, image: images.etcdImage, owner, wait }));
  log(`installer pod ${installerName(status)}`);
}

/**
 * A learner's pod is ready before its promotion, so the rollout moves on. As on OpenShift, only this wait then keeps
 * one of the two voters from restarting first, so tests cannot shorten it.
 */
export function installerWaitSeconds(operator: Operator, node: string): number {
  const configured = operator.delays().installerWaitSeconds;
  const members = operator.liveMembers();
  const voters = typeof members === 'object' ? members.filter(({ learner }) => !learner) : [];
  const isOneOfTwo = voters.length === 2 && voters.some(({ name }) => name === node);
  return isOneOfTwo ? Math.max(configured, DEFAULT_DELAYS.installerWaitSeconds) : configured;
}

/** True if the node still runs the pod from the lab's installation, so the cluster is not in use yet. */
export function isFromInstallation(view: View, { currentRevision }: NodeStatus): boolean {
  return !view.object('configmap', `revision-status-${currentRevision}`);
}

function stateOf(pod: PodObject | undefined): InstallerState {
  if (!pod) return 'absent';
  if (pod.status?.phase === 'Succeeded') return 'succeeded';
  return pod.status?.phase === 'Failed' ? 'failed' : 'running';
}

function unfinished(view: View, node: string): PodObject[] {
  return view.pods.filter(
    (pod) =>
      pod.metadata.labels?.['app'] === 'installer' &&
      pod.spec.nodeName === node &&
      stateOf(pod) === 'running',
  );
}

function pending(view: View) {
  return view.pods
    .filter(({ metadata, status }) => metadata.labels?.['app'] === 'installer' && status?.phase === 'Pending')
    .map(({ metadata, spec, status }) => ({
      name: metadata.name,
      node: spec.nodeName ?? '',
      startedAt: status?.startTime,
    }));
}

function installed(view: View): Installed[] {
  const all = view.pods.map(installedBy).filter((each) => each !== undefined);
  const isNewest = ({ node, revision }: Installed) =>
    all.every((other) => other.node !== node || other.revision <= revision);
  return all.filter(isNewest);
}

function installedBy(pod: PodObject): Installed | undefined {
  const [, revision] = /^installer-(\d+)-/.exec(pod.metadata.name) ?? [];
  const [container] = pod.status?.containerStatuses ?? [];
  const finishedAt = container?.state?.terminated?.finishedAt;
  if (revision === undefined || stateOf(pod) !== 'succeeded' || finishedAt === undefined) return undefined;
  return { node: pod.spec.nodeName ?? '', revision: Number(revision), finishedAt };
}
