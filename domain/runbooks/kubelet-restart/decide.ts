import { classify } from '../../cluster/kubelet/classification/classify.ts';
import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { evidenceFrom, factOf, type Unknown, valueOf } from '../../cluster/reading.ts';
import { isAnotherStarting } from '../../cluster/starting.ts';
import { isApiWorking } from '../../diagnosis/findings/etcd/members.ts';
import { onPlatform } from '../../platform/index.ts';
import {
  checkEtcdData,
  checkOtherMasters,
  checkRemediators,
  checkUnitsCanStart,
  type Situation,
} from '../../run/preflight/masters.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import { priorFaultRisks, priorFaultsOf } from '../../run/prior-faults.ts';
import { firstPreflightFailure, preflightFailure } from '../../run/refusals.ts';
import type { RecoveryRequest } from '../../run/run.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { kubeletDowntime, onSingleNode } from '../../run/single-node.ts';
import { pinStepScripts, planSteps } from '../../run/step.ts';
import { type Decision, propose, type Refuse, wait } from '../../run/verdict.ts';
import { listOf, sentenceCase } from '../../text.ts';
import { evidenceOf, type InspectedNode, type KubeletsInspection } from './observation.ts';
import type { KubeletRestartPlan, KubeletRestartPlanInput } from './parameters.ts';
import { checkNode, checkStaticPods, type StalledNode } from './preflight.ts';
import { type KubeletRestartPreflightFailure, refuse, refuseFor } from './refusals.ts';
import { describeStall, restarted, stallOf } from './stall.ts';
import { kubeletRestartSteps } from './steps.ts';

export interface KubeletRestartDecision extends DecisionInput {
  closer?: KubeletsInspection;
}

/**
 * Decides whether restarting a node's kubelet or container runtime is safe and would help. The first failed check
 * determines the refusal:
 *
 * 1. The observation is recent and complete (`EvidenceIncomplete`), and the API server responds (`ApiUnreachable`),
 *    unless a master is stalled.
 * 2. The named node is in the cluster (`UnknownNode`), or none is named and one is stalled (`NodeHealthy`,
 *    `NodeCordoned`). If several are, the first recoverable one is chosen: each run recovers one node.
 * 3. The node could be inspected (`NodeUnreachable`) and is stalled (`NodeHealthy`).
 * 4. Its unit can be started (`KubeletMasked`, `KubeletNotInstalled`) and is not already starting (`KubeletStarting`).
 * 5. The kubelet would work afterwards: its certificate is valid (`CertificateUnusable`), it can reach the API server
 *    (`NodeCutOff`), and its disk has space (`NoRoomForBackup`) and is writable (`DiskReadOnly`).
 * 6. The process can be killed (`StuckInKernel`).
 * 7. For a master: the other masters are healthy (`OtherMasterUnhealthy`, `OtherMasterUnknown`; the run waits for one
 *    that is starting), etcd would not start empty (`EtcdWouldStartEmpty`), and its static pods match their manifests
 *    (`ManifestChanged`).
 *
 * Checks 5 and 7 allow for the plan's `PriorFaults`.
 */
export function decideKubeletRestart(input: KubeletRestartDecision): Decision<KubeletRestartPlan> {
  const { closer, request } = input;
  const failure = checkApi(input);
  if (failure) return refuseFor(failure);
  if (!closer) return refuse('EvidenceIncomplete', 'the kubelets were not inspected', []);
  const chosen = chooseNodes(closer, request);
  if ('kind' in chosen) return chosen;
  const verdicts = chosen.map((node) => evaluateNode(node, input));
  return verdicts.find(({ kind }) => kind !== 'refuse') ?? verdicts[0]!;
}

/**
 * Some checks do not apply while the API is down. An API server that responds therefore counts as down only if the
 * members show that quorum is lost, and a read that needs etcd has failed too.
 */
function isApiDown({ observation, closer }: KubeletRestartDecision): boolean {
  const hasReadFailed = closer?.nodesUnread?.cause === 'ApiUnreachable';
  return hasReadFailed ? !isApiWorking({ observation }) : !observation.api.known;
}

/** The API server is one of the kubelet's pods, so a master's repair must not depend on it. */
function checkApi(input: KubeletRestartDecision): KubeletRestartPreflightFailure | undefined {
  const { observation, closer, request } = input;
  const { nodes = [], nodesUnread } = closer ?? {};
  const hasStalledMaster = nodes.some((one) => one.isMaster && isStalled(one));
  if (hasStalledMaster && isApiDown(input)) return undefined;
  // A hung runtime blocks the logs of etcd and the API server, which may then respond only from its cache. The Node
  // would show a cordon, but that does not matter for a master that was named.
  if (hasStalledMaster && request.node !== undefined) return undefined;
  const failure = checkApiReachable(observation);
  if (failure || !nodesUnread) return failure;
  return preflightFailure('EvidenceIncomplete', 'could not read the Nodes', [
    factOf(nodesUnread, 'Nodes', () => ''),
  ]);
}

function evaluateNode(node: InspectedNode, input: KubeletRestartDecision): Decision<KubeletRestartPlan> {
  const { kubelet, name, isMaster } = node;
  if (!kubelet.known) return notInspectedRefusal(node, kubelet);
  const seen = kubelet.value;
  const stall = stallOf(node, seen);
  if (!stall)
    return refuse(
      'NodeHealthy',
      `the kubelet and container runtime on ${name} are responding`,
      evidenceOf(node),
    );
  const { observation, runId, scripts } = input;
  const priorFaults = priorFaultsOf(
    observation.masters.find((master) => master.name === name),
    observation,
    isApiDown(input),
  );
  if (seen.certificateFault !== undefined) priorFaults.cannotReport = true;
  const found: StalledNode = { node, seen, stall, priorFaults };
  const failure =
    checkNode(found) ?? (isMaster ? checkMaster(found, input) : checkUnitsCanStart({ target: node }));
  if (failure?.reason === 'OtherMasterUnhealthy' && isAnotherStarting(observation, name))
    return wait('ApiServerStarting', failure.because, failure.evidence);
  if (failure) return refuseFor(failure);
  const because = `${sentenceCase(describeStall(name, stall))}.`;
  const params = {
    runId,
    scripts: pinStepScripts(scripts, kubeletRestartSteps),
    isMaster,
    stall,
    ...onPlatform(observation),
    ...onSingleNode(observation, name),
    ...priorFaults,
  };
  const plan = planRestart({ cluster: observation.cluster, node: name, because, pins: params });
  const evidence = [...evidenceOf(node), ...evidenceFrom(kubelet.source, seen.traces)];
  return propose(plan, evidence);
}

function notInspectedRefusal(node: InspectedNode, { why, cause = 'NodeUnreachable' }: Unknown): Refuse {
  // Any other cause means that SSH works: a failed script did run.
  const reason = cause === 'NodeUnreachable' || cause === 'UnknownNode' ? cause : 'EvidenceIncomplete';
  return refuse(reason, `${node.name} could not be inspected: ${why}`, evidenceOf(node));
}

function checkMaster(
  found: StalledNode,
  input: KubeletRestartDecision,
): KubeletRestartPreflightFailure | undefined {
  const { observation } = input;
  const { name } = found.node;
  const target = observation.masters.find((master) => master.name === name);
  if (!target) {
    const because = `${name} is a master but is not listed in clusters.yaml`;
    return { reason: 'UnknownNode', because, evidence: [] };
  }
  const classes = observation.masters.map((master) => classify(master, observation));
  const situation: Situation = { observation, target, classes, priorFaults: found.priorFaults };
  // A remediator cannot act without the API.
  const remediators = isApiDown(input) ? [] : [checkRemediators];
  return (
    firstPreflightFailure(situation, [
      checkUnitsCanStart,
      checkOtherMasters,
      ...remediators,
      checkEtcdData,
    ]) ?? checkStaticPods(found, target)
  );
}

/**
 * Returns the named node, or all nodes with a stalled kubelet or runtime, masters first; the caller takes the first
 * recoverable one. A cordoned node must be named, since a user or an ongoing update took it out of service.
 */
function chooseNodes(
  { nodes, notExamined }: KubeletsInspection,
  { cluster, node }: RecoveryRequest,
): InspectedNode[] | Refuse {
  if (node !== undefined) {
    const named = nodes.filter(({ name }) => name === node);
    return named.length === 1 ? named : refuse('UnknownNode', `${node} is not a node of ${cluster}`, []);
  }
  const stalled = nodes.filter((one) => isStalled(one)).toSorted(mastersFirst);
  const inService = stalled.filter(({ cordoned }) => !cordoned);
  if (inService.length > 0) return inService;
  if (stalled.length > 0) return cordonedRefusal(stalled);
  // The cluster must not be reported healthy while a node is not Ready and was not inspected.
  const notInspected = nodes.filter(
    ({ kubelet, ready, cordoned }) => !kubelet.known && ready !== 'True' && !cordoned,
  );
  if (notInspected.length > 0) return notInspected;
  if (notExamined === 0)
    return refuse('NodeHealthy', `no kubelet in ${cluster} is stopped or hung`, nodes.flatMap(evidenceOf));
  const because = `${notExamined} worker nodes that are not Ready were not inspected, because there are too many to check at once; select one with --node`;
  return refuse('EvidenceIncomplete', because, []);
}

function isStalled(node: InspectedNode): boolean {
  const seen = valueOf(node.kubelet);
  return seen !== undefined && stallOf(node, seen) !== undefined;
}

function mastersFirst(left: InspectedNode, right: InspectedNode): number {
  return Number(right.isMaster) - Number(left.isMaster);
}

function cordonedRefusal(stalled: InspectedNode[]): Refuse {
  const names = stalled.map(({ name }) => name);
  const verb = names.length === 1 ? 'is' : 'are';
  const because = `${listOf(names)} ${verb} cordoned, so the stalled kubelet may be intentional`;
  return refuse('NodeCordoned', because, stalled.flatMap(evidenceOf));
}

function planRestart(input: KubeletRestartPlanInput): KubeletRestartPlan {
  const { cluster, node, because, pins: params } = input;
  return {
    runbook: 'KubeletRestart',
    cluster,
    target: node,
    because,
    steps: planSteps(kubeletRestartSteps, input, node),
    proof: params.cannotReport
      ? [`the ${restarted(params.stall)} responds`]
      : [
          'the kubelet responds on its health port, and the container runtime responds',
          'the Lease was renewed after the restart, and the Node is Ready',
          ...(params.isMaster
            ? ['every manifest has a mirror pod, and etcd and the API server are healthy on this master']
            : []),
        ],
    residualRisk: [
      ...kubeletDowntime(params),
      ...priorFaultRisks(node, params),
      `${backupDirectory(params.runId)} stays on ${node} until you delete it.`,
      'This run did not determine the root cause, so the fault may recur. The saved diagnostics may show the cause.',
    ],
    pins: params,
  };
}

export function summaryOfRestart({ target, because, pins: params }: KubeletRestartPlan) {
  const { kubelet, runtime } = params.stall;
  const isStopped = kubelet === 'stopped' && runtime === undefined;
  const what = [...(runtime ? [runtime.unit] : []), ...(kubelet ? ['the kubelet'] : [])].join(', then ');
  return {
    title: runtime
      ? `${target}'s container runtime was unresponsive`
      : `${target}'s kubelet ${isStopped ? 'was stopped' : 'was hung'}`,
    problem: because,
    plan: isStopped ? 'Start the kubelet.' : `Save diagnostics, then restart ${what}.`,
    done: isStopped ? 'Started the kubelet.' : `Restarted ${what}.`,
    impact: [
      'Running containers are not affected.',
      ...kubeletDowntime(params),
      ...priorFaultRisks(target, params),
    ].join(' '),
    success: params.cannotReport
      ? `Recovered when the ${restarted(params.stall)} on ${target} keeps responding.`
      : `Recovered when ${target} is Ready and stays Ready.`,
    afterwards: `Find the root cause, or the fault will recur. The kubelet journal is saved in ${backupDirectory(params.runId)}/traces on ${target}.`,
  };
}
