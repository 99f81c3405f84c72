import type { EtcdMember } from '../../domain/cluster/etcd/member.ts';
import type { Admission } from '../../domain/etcd-quorum-restore/acts.ts';
import { peerUrlOf } from '../../domain/etcd-quorum-restore/plan/pins.ts';
import { withApi } from '../connections/api/cluster-api.ts';
import { need } from '../connections/node/script-values.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';
import { parseMembers } from '../etcd/parse/etcdctl.ts';
import { parseEtcdOperator } from '../platform/parse-platform.ts';
import { type Hands, memberOn, runOn } from './hands.ts';

const ROUND_SECONDS = 60;

type MemberOf = (node: string) => EtcdMember | undefined;

/** Whose turn it is follows from what is seen, so a second caller, or a second attempt, lets no second master begin. */
export async function admitNext(hands: Hands, nodes: string[]): Promise<Admission> {
  const waitingIn = (memberOf: MemberOf) => nodes.filter((node) => memberOf(node)?.learner !== false);
  const before = await promoteLearners(hands);
  const next = await whoseTurn(hands, waitingIn(before), before);
  if (!next) return { waiting: [] };

  const { node, manifest } = next;
  await runOn(hands, node, ['release-etcd.sh']);
  const after = await promoteLearners(hands, node);
  const member = after(node);
  const absent = manifest === 'missing' ? 'no-manifest' : 'not-added';
  const listed = member?.learner ? 'learner' : 'joined';
  return { waiting: waitingIn(after), turn: { node, state: member ? listed : absent } };
}

/** With `awaited`, goes on for a round or until that master is a voter. */
async function promoteLearners(hands: Hands, awaited?: string): Promise<MemberOf> {
  const { pins } = hands;
  const urls = Object.keys(pins.hosts).map((node) => peerUrlOf(pins, node));
  const wait = awaited === undefined ? [0, 'nobody'] : [ROUND_SECONDS, peerUrlOf(pins, awaited)];
  const said = await runOn(hands, pins.first, ['promote-learner.sh', ...wait, ...urls], 2);
  const { members } = parseMembers(need(said, 'members'));
  return (node) => members.find(({ peerUrls }) => peerUrls.includes(peerUrlOf(pins, node)));
}

/** The operator may have begun with a master by itself: that one comes first. */
async function whoseTurn(hands: Hands, waiting: string[], memberOf: MemberOf) {
  const masters = await Promise.all(
    waiting.map(async (node) => ({ node, manifest: (await memberOn(hands, node)).manifest })),
  );
  const begun =
    masters.find(({ node }) => memberOf(node)) ?? masters.find(({ manifest }) => manifest === 'in-place');
  if (begun || masters.length < 2) return begun ?? masters[0];
  const installing = await installersTarget(hands);
  return (
    masters.find(({ node }) => node === installing) ??
    masters.find(({ manifest }) => manifest === 'held') ??
    masters[0]
  );
}

async function installersTarget(hands: Hands): Promise<string | undefined> {
  const operator = parseEtcdOperator(await withApi(hands, (api) => readStaticPodOperator(api, 'etcds')));
  return operator.nodeStatuses.find(({ targetRevision }) => targetRevision > 0)?.nodeName;
}
