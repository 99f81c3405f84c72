import type { EtcdMaster } from '../../cluster/etcd/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { describeOutageRisk } from '../../cluster/topology.ts';
import { onPlatform } from '../../platform/index.ts';
import { remediatorsToPause } from '../../run/remediators.ts';
import { pinScripts, planSteps, scriptsOf } from '../../run/step.ts';
import { type Decision, propose, type Refuse, wait } from '../../run/verdict.ts';
import { checkOldMachine, findMembership, type Membership } from './membership.ts';
import type { OldMaster, ReplacementDecision, ReplacementObservation } from './observation.ts';
import type { ProvisionParameters } from './openshift/parameters.ts';
import type { JoinParameters, ReplacementParameters, ReplacementPlan } from './parameters.ts';
import { replacementOn } from './platforms.ts';
import { refuse } from './refusals.ts';

export function decideReplacement(input: ReplacementDecision): Decision<ReplacementPlan> {
  const { observation, request } = input;
  const { cluster, masters, old } = observation;
  const master = masters.find(({ name }) => name === old?.name);
  if (!old || !master)
    return request.node === undefined
      ? refuse('NoMasterLost', 'no master was named, and none is blank', [])
      : refuse('UnknownNode', `${cluster} has no master ${request.node}`, []);
  const membership = findMembership(masters, old);
  if ('kind' in membership) return membership;
  const common =
    checkOldMachine(master, masters, membership.member, isReinstalled(observation)) ??
    commonParameters(input, old, membership);
  const params = 'kind' in common ? common : replacementOn(observation).plan(input, common, membership);
  if ('kind' in params) return params;
  const evidence = [factOf(master.kubelet, `the kubelet of ${old.name}`, ({ detail }) => detail)];
  if (!master.kubelet.known)
    return refuse('EvidenceIncomplete', `the Lease of ${old.name} is unknown`, evidence);
  const first = master.kubelet.value.authenticates ? 'its Lease must expire' : awaitedOfNode(master, params);
  if (first !== undefined)
    return wait(
      'KubeletRecentlySeen',
      `the kubelet of ${old.name} was running a moment ago, so ${first} first`,
      evidence,
    );
  return propose(buildPlan(cluster, params, membership), evidence);
}

/** The Machine of a Ready Node is never deleted, and a Node stays Ready for a while after its Lease has expired. */
function awaitedOfNode({ node }: EtcdMaster, { machineSet }: AnyParameters): string | undefined {
  return machineSet && valueOf(node)?.ready === 'True' ? 'its Node must become NotReady' : undefined;
}

function isReinstalled({ old, join }: ReplacementObservation): boolean {
  const candidate = valueOf(join?.candidate);
  return (
    candidate !== undefined &&
    'machine' in candidate &&
    candidate.entry.address === old?.entry.address &&
    candidate.machine.state.length === 0
  );
}

function commonParameters(
  { observation, runId, scripts }: ReplacementDecision,
  { name, entry, nodeUid }: OldMaster,
  { clusterId, survivors, member, remaining }: Membership,
): Omit<ReplacementParameters, 'summary'> | Refuse {
  const { api, remediators, copies, isRescue } = observation;
  if (!api.known)
    return refuse('ApiUnreachable', 'the API does not respond', [{ fact: api.why, source: api.source }]);
  if (!nodeUid.known || !remediators.known || !copies.known) {
    const evidence = [nodeUid, remediators, copies].flatMap((one) =>
      one.known ? [] : { fact: one.why, source: one.source },
    );
    return refuse('EvidenceIncomplete', 'the cluster could not be read completely', evidence);
  }
  return {
    runId,
    scripts: pinScripts(scripts, scriptsOf(replacementOn(observation).steps)),
    ...onPlatform(observation),
    clusterId,
    target: { node: name, ...(member && { member: { id: member.id, peerUrls: member.peerUrls } }) },
    executor: survivors[0],
    survivors,
    recipient: copies.value.recipient,
    old: { entry, ...nodeUid.value },
    remediators: remediatorsToPause(remediators.value),
    remaining,
    isRescue,
  };
}

function buildPlan(
  cluster: string,
  params: ReplacementParameters,
  { member, survivors }: Membership,
): ReplacementPlan {
  const { node } = params.target;
  const steps = planSteps(replacementOn(params).steps, { pins: params }, node);
  const isVoter = member?.learner === false;
  const count = { voters: survivors.length + Number(isVoter), healthy: survivors.length };
  const memberState = member ? 'its etcd member is still listed' : 'has no etcd member';
  return {
    runbook: 'MasterReplacement',
    cluster,
    target: node,
    because: `${node} no longer runs a control plane, and ${memberState}.`,
    steps,
    proof: steps.filter(({ id }) => id.startsWith('verify')).map(({ proof }) => proof),
    residualRisk: describeOutageRisk(count, isVoter ? 'remove' : 'removed'),
    pins: params,
  };
}

type AnyParameters = ReplacementParameters & Partial<JoinParameters & ProvisionParameters>;

/** Whether a new plan concerns the same machines and members. The run may already have removed the old ones. */
export function isSameReplacement(approved: AnyParameters, now: AnyParameters): boolean {
  const { member = approved.target.member } = now.target;
  const { uid = approved.old.uid } = now.old;
  const { oldMachine = approved.oldMachine } = now;
  return (
    identityOf(approved) === identityOf(now) &&
    member?.id === approved.target.member?.id &&
    uid === approved.old.uid &&
    oldMachine?.uid === approved.oldMachine?.uid
  );
}

function identityOf({ clusterId, survivors, target, machine, source, machineSet }: AnyParameters): string {
  return JSON.stringify([
    clusterId,
    survivors.map(({ memberId }) => memberId).toSorted(),
    target.node,
    machine?.id,
    machine?.address,
    source?.sha256,
    machineSet?.uid,
  ]);
}
