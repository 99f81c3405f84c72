import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../domain/cluster/observation.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import {
  createCsrMatcher,
  type CsrMatchResult,
  type KnownNode,
  type KubeletCsr,
} from '../../domain/runbooks/node-certificates/predicate.ts';
import { areAllVotersHealthy, checkEtcdMajority } from '../../domain/runbooks/node-certificates/quorum.ts';
import { mapReading, readingOf } from '../cluster/control-plane/readings.ts';
import { approveCsr } from '../cluster/kubelet/approve-csr.ts';
import { observeNode, observeNodeHealth } from '../cluster/kubelet/observe-kubelet.ts';
import { failure, isFailure } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { CsrObject } from '../connections/objects/objects.ts';
import { readNode } from '../connections/objects/reads.ts';
import { type CsrPoller, parseKubeletCsr } from './csrs.ts';
import { parseKnownNode } from './nodes.ts';
import { type KubeletCertificateStatus, retryWithBackoff } from './query-node.ts';

/** State shared by all nodes in one activity call. */
export interface Round {
  access: ClusterAccess;
  api: Kubernetes;
  requests: CsrPoller;
  /** Every Node of the cluster, as it was at the start. */
  listed: readonly KnownNode[];
  runId: string;
  attempt: number;
  /** The approver name for the audit log. */
  by: string;
}

type Kind = Extract<CsrMatchResult, { fits: true }>['kind'];

/** This kubelet's CSRs that match the current Node object. */
export async function matchingCsrs(round: Round, node: string, kind: Kind): Promise<KubeletCsr[]> {
  const all = await round.requests.fresh();
  const named = all.filter(({ commonName }) => commonName === nodeCommonName(node));
  if (named.length === 0) return [];
  return named.filter(await currentMatcher(round, node, kind));
}

/**
 * Approves the CSR if it still matches, with its resourceVersion as the precondition. Returns false if it was already
 * approved or can no longer be approved; the node's state then shows the outcome.
 */
export async function approve(round: Round, node: string, request: KubeletCsr, kind: Kind): Promise<boolean> {
  if (request.state === 'Approved') return false;
  const matches = await currentMatcher(round, node, kind);
  const isApproved = (csr: CsrObject) => matches(parseKubeletCsr(csr));
  try {
    return await retryWithBackoff(round.access.signal, () =>
      approveCsr(round.api, request, isApproved, round.by),
    );
  } catch (error) {
    if (isFailure(error, 'PreconditionFailed') || isFailure(error, 'CsrNotYetThere')) return false;
    throw error;
  }
}

/** Returns a check against the current Node object for `node`, and against the listed objects for all others. */
async function currentMatcher({ api, listed, access }: Round, node: string, kind: Kind) {
  const current = parseKnownNode(await retryWithBackoff(access.signal, () => readNode(api, node)));
  const match = createCsrMatcher([...listed.filter(({ name }) => name !== node), current]);
  return (request: KubeletCsr) => {
    const result = match(request);
    return result.fits && result.node === node && result.kind === kind;
  };
}

export function isFromCurrentKubelet({ createdAt }: ClientCsr, { since }: KubeletCertificateStatus): boolean {
  return Date.parse(createdAt) >= since;
}

/** Throws if the node is a master and a majority of etcd members is not currently known to be healthy. */
export async function checkQuorum({ access, listed }: Round, node: string): Promise<void> {
  const { cluster, transport, signal } = access;
  const known = listed.filter(({ isMaster }) => isMaster).map(({ name }) => name);
  if (!known.includes(node) && !Object.hasOwn(cluster.masters, node)) return;
  const masters = await Promise.all(
    Object.keys(cluster.masters).map(async (name) => {
      const reading = await readingOf(
        observeNodeHealth(transport, name, { signal }),
        `ssh ${name}: observe-kubelet.sh`,
      );
      return { name, etcd: mapReading(reading, ({ etcd }) => etcd) };
    }),
  );
  signal.throwIfAborted();
  const preflightFailure = checkEtcdMajority(masters, known);
  if (!preflightFailure) return;
  // The member list requires a full observation, so it is read only now.
  const healthy = masters.find(({ etcd }) => valueOf(etcd)?.healthy);
  const full = healthy && (await observeNode(transport, healthy.name, { signal }).catch(() => undefined));
  if (areAllVotersHealthy(full?.member, masters)) return;
  const facts = preflightFailure.evidence.map(({ fact }) => fact);
  throw failure('PreconditionFailed', [preflightFailure.because, ...facts].join('; '));
}
