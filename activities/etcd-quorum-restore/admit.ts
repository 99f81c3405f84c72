import type { EtcdMember } from '../../domain/cluster/etcd/member.ts';
import { stuckMessages } from '../../domain/runbooks/etcd-quorum-restore/facts.ts';
import { peerUrlOf } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { restoreOn } from '../../domain/runbooks/etcd-quorum-restore/platforms.ts';
import { parseMembers } from '../cluster/etcd/parse/etcdctl.ts';
import { parseEtcdOperator } from '../cluster/platform/parse-platform.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { withApi } from '../connections/api/cluster-api.ts';
import { requireValue } from '../connections/node/script-values.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';
import { addMembers } from './add-members.ts';
import { type Admission, inspectMember, type RestoreContext, runOn } from './context.ts';
import { wakeControlPlane } from './restore.ts';

/** One round takes a minute. The kubelet's back-off is cleared before each poll. */
const POLLS = 6;
const POLL_SECONDS = 10;

type MemberOf = (node: string) => EtcdMember | undefined;

interface Membership {
  memberOf: MemberOf;
  operatorInactive: boolean;
  /** The node's current and target pod revisions in the restored data. Empty if released scripts did the restore. */
  podRevisions: (node: string) => string[];
}

/** Both join steps use this activity, as does OldMemberGuard. */
export function admitNext(context: RestoreContext, nodes: string[]): Promise<Admission> {
  const byStep = { join: admitThroughOperator, 'add-members': addMembers };
  return byStep[restoreOn(context.pins).joinStep](context, nodes);
}

/** The next master is derived from observed state, so a retry or a second caller never starts a second join. */
async function admitThroughOperator(context: RestoreContext, nodes: string[]): Promise<Admission> {
  const waitingIn = (memberOf: MemberOf) => nodes.filter((node) => memberOf(node)?.learner !== false);
  let membership = await promoteLearners(context);
  const next = await pickNextMaster(context, waitingIn(membership.memberOf), membership.memberOf);
  if (!next) return { waiting: [] };

  const { node, manifest } = next;
  const absent = manifest === 'missing' ? 'no-manifest' : 'not-added';
  for (let poll = 0; poll < POLLS && membership.memberOf(node)?.learner !== false; poll++) {
    const { lastError } = await runOn(context, node, ['release-etcd.sh', ...membership.podRevisions(node)]);
    const obstacle = stuckMessages[membership.memberOf(node) ? 'learner' : absent];
    reportWaiting([
      membership.operatorInactive
        ? 'for the etcd operator to acquire its leader lease, which takes about three minutes after a restore'
        : `for ${node} to join (now: ${obstacle} ${node})`,
      ...(lastError ? [`for etcd on ${node} to restart (last error: ${lastError})` as const] : []),
    ]);
    if (membership.operatorInactive && poll % 3 === 0) await wakeControlPlane(context);
    membership = await promoteLearners(context, node);
  }
  return admissionOf(membership, { node, state: absent }, waitingIn(membership.memberOf));
}

function admissionOf(
  { memberOf, operatorInactive }: Membership,
  unlisted: NonNullable<Admission['turn']>,
  waiting: string[],
): Admission {
  const member = memberOf(unlisted.node);
  if (member) return { waiting, turn: { node: unlisted.node, state: member.learner ? 'learner' : 'joined' } };
  return { waiting, turn: unlisted, ...(operatorInactive && { operatorInactive }) };
}

/** With `awaited`, keeps promoting for one poll interval or until that master is a voting member. */
async function promoteLearners(context: RestoreContext, awaited?: string): Promise<Membership> {
  const { pins: params } = context;
  const urls = Object.keys(params.hosts).map((node) => peerUrlOf(params, node));
  const wait = awaited === undefined ? [0, 'nobody'] : [POLL_SECONDS, peerUrlOf(params, awaited)];
  const values = await runOn(context, params.first, ['promote-learner.sh', ...wait, ...urls], 2);
  const { members } = parseMembers(requireValue(values, 'members'));
  const revisions = values['podRevisions']?.split('\n').map((line) => line.split(' '));
  const renewedAt = Number(values['operatorLease']);
  return {
    memberOf: (node) => members.find(({ peerUrls }) => peerUrls.includes(peerUrlOf(params, node))),
    operatorInactive: renewedAt > 0 && renewedAt <= (params.restore?.raisedTo ?? 0),
    podRevisions: (node) =>
      revisions ? (revisions.find(([name]) => name === node)?.slice(1) ?? ['0', '0']) : [],
  };
}

/** A master that the operator has already started to add takes precedence. */
async function pickNextMaster(context: RestoreContext, waiting: string[], memberOf: MemberOf) {
  const masters = await Promise.all(
    waiting.map(async (node) => ({ node, manifest: (await inspectMember(context, node)).manifest })),
  );
  const started =
    masters.find(({ node }) => memberOf(node)) ?? masters.find(({ manifest }) => manifest === 'in-place');
  if (started || masters.length < 2) return started ?? masters[0];
  const installing = await installerTargetNode(context);
  return (
    masters.find(({ node }) => node === installing) ??
    masters.find(({ manifest }) => manifest === 'held') ??
    masters[0]
  );
}

async function installerTargetNode(context: RestoreContext): Promise<string | undefined> {
  const operator = parseEtcdOperator(await withApi(context, (api) => readStaticPodOperator(api, 'etcds')));
  return operator.nodeStatuses.find(({ targetRevision }) => targetRevision > 0)?.nodeName;
}
