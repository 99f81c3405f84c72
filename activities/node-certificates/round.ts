import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../domain/cluster/observation.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type { Judgement, KnownNode, KubeletRequest } from '../../domain/node-certificates/predicate.ts';
import { areAllVotersHealthy, quorumObjection } from '../../domain/node-certificates/quorum.ts';
import { mapReading, readingOf } from '../cluster/readings.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { CsrObject } from '../connections/objects/objects.ts';
import { failure, isFailure } from '../failure.ts';
import { approveNamed } from '../kubelet/certificate/approve-csr.ts';
import { lookAtHealth, lookAtNode } from '../kubelet/observe-kubelet.ts';
import { askNode, type KubeletLook, type NodeQuestion } from './ask-node.ts';
import { judgeNow } from './nodes.ts';
import { patiently } from './patiently.ts';
import { parseKubeletRequest, type RequestList } from './requests.ts';

/** State shared by all nodes in one activity call. */
export interface Round {
  reach: Reach;
  api: Kubernetes;
  requests: RequestList;
  /** Every Node of the cluster, as it was at the start. */
  listed: readonly KnownNode[];
  runId: string;
  attempt: number;
  /** The approver name for the audit log. */
  by: string;
}

type Kind = Extract<Judgement, { fits: true }>['kind'];

export function apiNow({ api }: Pick<Round, 'api'>): number {
  return Date.now() + api.clockOffsetMs();
}

export function ask(
  round: Round,
  node: string,
  until?: NonNullable<NodeQuestion['until']>,
): Promise<KubeletLook> {
  const from = { ...round.reach, apiNow: () => apiNow(round) };
  return askNode(from, { node, runId: round.runId, ...(until && { until }) });
}

/** This kubelet's CSRs that match the current Node object. */
export async function fittingRequests(round: Round, node: string, kind: Kind): Promise<KubeletRequest[]> {
  const all = await round.requests.fresh();
  const named = all.filter(({ commonName }) => commonName === nodeCommonName(node));
  if (named.length === 0) return [];
  const judge = await judgeFresh(round, node);
  return named.filter((request) => isFor(judge(request), node, kind));
}

/**
 * Approves the CSR if it still matches, with its resourceVersion as the precondition. Returns false if it was already
 * approved or can no longer be approved; the node's state then shows the outcome.
 */
export async function approve(
  round: Round,
  node: string,
  request: KubeletRequest,
  kind: Kind,
): Promise<boolean> {
  if (request.state === 'Approved') return false;
  const judge = await judgeFresh(round, node);
  const isApproved = (csr: CsrObject) => isFor(judge(parseKubeletRequest(csr)), node, kind);
  try {
    return await patiently(round.reach.signal, () => approveNamed(round.api, request, isApproved, round.by));
  } catch (error) {
    if (isFailure(error, 'PreconditionFailed') || isFailure(error, 'CsrNotYetThere')) return false;
    throw error;
  }
}

function judgeFresh({ api, listed, reach }: Round, node: string) {
  return patiently(reach.signal, () => judgeNow(api, node, listed));
}

function isFor(judgement: Judgement, node: string, kind: Kind): boolean {
  return judgement.fits && judgement.node === node && judgement.kind === kind;
}

export function isYounger({ createdAt }: ClientCsr, { since }: KubeletLook): boolean {
  return Date.parse(createdAt) >= since;
}

/** Throws if the node is a master and a majority of etcd members is not currently known to be healthy. */
export async function checkQuorum({ reach, listed }: Round, node: string): Promise<void> {
  const { cluster, lane, signal } = reach;
  const known = listed.filter(({ isMaster }) => isMaster).map(({ name }) => name);
  if (!known.includes(node) && !Object.hasOwn(cluster.masters, node)) return;
  const masters = await Promise.all(
    Object.keys(cluster.masters).map(async (name) => {
      const seen = await readingOf(lookAtHealth(lane, name, { signal }), `ssh ${name}: observe-kubelet.sh`);
      return { name, etcd: mapReading(seen, ({ etcd }) => etcd) };
    }),
  );
  signal.throwIfAborted();
  const objection = quorumObjection(masters, known);
  if (!objection) return;
  // The member list requires a full observation, so it is read only now.
  const healthy = masters.find(({ etcd }) => valueOf(etcd)?.healthy);
  const full = healthy && (await lookAtNode(lane, healthy.name, { signal }).catch(() => undefined));
  if (areAllVotersHealthy(full?.member, masters)) return;
  const facts = objection.evidence.map(({ fact }) => fact);
  throw failure('PreconditionFailed', [objection.because, ...facts].join('; '));
}
