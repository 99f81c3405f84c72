import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../cluster/observation.ts';
import { evidenceFrom, type Unknown, valueOf } from '../../cluster/reading.ts';
import { isAnotherStarting } from '../../cluster/starting.ts';
import { onPlatform } from '../../platform/index.ts';
import { priorFaultsOf } from '../../run/postconditions/kubelet.ts';
import {
  checkEtcdData,
  checkOtherMasters,
  checkRemediators,
  type Situation,
} from '../../run/preflight/masters.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import { firstPreflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { onSingleNode } from '../../run/single-node.ts';
import { type Decision, propose, type Refuse, wait } from '../../run/verdict.ts';
import { listOf, sentenceCase } from '../../text.ts';
import { chooseNodes } from './choose-node.ts';
import type { KubeletRestartPlan } from './context.ts';
import { evidenceOf } from './facts.ts';
import type { InspectedNode, KubeletsInspection } from './observation.ts';
import { planRestart } from './plan.ts';
import { checkStaticPods } from './pods.ts';
import { checkNode, type StalledNode } from './preflight.ts';
import { type KubeletRestartPreflightFailure, refuse, refuseFor } from './refusals.ts';
import { describeStall, stallOf } from './stall.ts';

export interface KubeletRestartDecision extends DecisionInput {
  closer?: KubeletsInspection;
}

/**
 * Decides whether restarting a node's kubelet or container runtime is safe and would help. The first failed check
 * determines the refusal:
 *
 * 1. The observation is recent and complete (`EvidenceIncomplete`), and the API server responds (`ApiUnreachable`).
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
 */
export function decideKubeletRestart(question: KubeletRestartDecision): Decision<KubeletRestartPlan> {
  const { closer, request } = question;
  if (!closer) return refuse('EvidenceIncomplete', 'the kubelets were not inspected', []);
  const chosen = chooseNodes(closer, request);
  if ('kind' in chosen) return chosen;
  const verdicts = chosen.map((node) => judgeNode(node, question));
  return verdicts.find(({ kind }) => kind !== 'refuse') ?? verdicts[0]!;
}

/** The API server is one of the kubelet's pods, so after a reboot a stopped kubelet may be why it is down. */
export function checkApi(observation: Observation): KubeletRestartPreflightFailure | undefined {
  const failure = checkApiReachable(observation);
  const stopped = observation.masters.filter(
    (master) =>
      classify(master, observation).standing === 'stopped' && !valueOf(master.kubelet)?.etcdWouldStartEmpty,
  );
  if (!failure || stopped.length === 0) return failure;
  const advice = `The kubelet on ${listOf(stopped.map(({ name }) => name))} is not running: unless it was stopped on purpose, \`sudo systemctl start kubelet\` there also starts the API server`;
  return { ...failure, because: `${failure.because}. ${advice}` };
}

function judgeNode(node: InspectedNode, question: KubeletRestartDecision): Decision<KubeletRestartPlan> {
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
  const found: StalledNode = { node, seen, stall };
  const failure = checkNode(found) ?? (isMaster ? checkMaster(found, question) : undefined);
  const { observation, runId, scripts } = question;
  if (failure?.reason === 'OtherMasterUnhealthy' && isAnotherStarting(observation, name))
    return wait('ApiServerStarting', failure.because, failure.evidence);
  if (failure) return refuseFor(failure);
  const because = `${sentenceCase(describeStall(name, stall))}.`;
  const pins = {
    runId,
    scripts,
    isMaster,
    stall,
    ...onPlatform(observation),
    ...onSingleNode(observation, name),
    ...priorFaultsOf(
      observation.masters.find((master) => master.name === name),
      observation,
    ),
  };
  const plan = planRestart({ cluster: observation.cluster, node: name, because, pins });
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
  { observation }: KubeletRestartDecision,
): KubeletRestartPreflightFailure | undefined {
  const { name } = found.node;
  const target = observation.masters.find((master) => master.name === name);
  if (!target) {
    const because = `${name} is a master but is not listed in clusters.yaml`;
    return { reason: 'UnknownNode', because, evidence: [] };
  }
  const classes = observation.masters.map((master) => classify(master, observation));
  const situation: Situation = { observation, target, classes };
  return (
    firstPreflightFailure(situation, [checkOtherMasters, checkRemediators, checkEtcdData]) ??
    checkStaticPods(found, target)
  );
}
