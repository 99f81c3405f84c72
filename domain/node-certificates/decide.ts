import { classify } from '../cluster/kubelet/classification/classify.ts';
import { type Evidence, factOf, valueOf } from '../cluster/reading.ts';
import { ageObjection, apiObjection } from '../run/guards/look.ts';
import { signerObjection } from '../run/guards/masters.ts';
import { scriptsObjection } from '../run/guards/scripts.ts';
import type { Plan } from '../run/plan.ts';
import { objection, type Objection } from '../run/refusals.ts';
import type { Question } from '../run/runbook.ts';
import { scriptsOf } from '../run/step.ts';
import { type Refuse, type Verdict, wait } from '../run/verdict.ts';
import { listOf } from '../text.ts';
import type { AwaitedCertificates, AwaitingNode } from './look.ts';
import { planCertificates } from './plan.ts';
import { quorumObjection } from './quorum.ts';
import { type CertificateRefusal, refuse, refuseFor } from './refusals.ts';
import { certificateSteps } from './steps/index.ts';

export interface CertificateQuestion extends Question {
  closer: AwaitedCertificates;
}

/**
 * Decides whether the kubelets' pending CSRs can be approved. Checks, in order:
 *
 * 1. The observation is recent (`EvidenceIncomplete`), the API server responds (`ApiUnreachable`), and the waiting
 *    nodes are known (`EvidenceIncomplete`).
 * 2. The named node exists (`UnknownNode`) and is waiting, or none is named and any node is waiting (`NothingAwaited`).
 *    CSRs that no kubelet in the cluster could have submitted are ignored.
 * 3. The signer is running (`SignerDown`), and cpr has permission to approve CSRs (`PowersMissing`).
 * 4. A majority of etcd members is known to be healthy (`OtherMasterUnhealthy`, `OtherMasterUnknown`).
 * 5. The worker reports the hashes of its scripts (`EvidenceIncomplete`).
 */
export function decideNodeCertificates(
  question: CertificateQuestion,
  digestOf: (plan: Plan) => string,
): Verdict {
  const { observation, closer, request, runId, scripts, now } = question;
  const early = ageObjection(observation, now) ?? apiObjection(observation);
  if (early) return refuseFor(early);
  if (!closer.nodes.known)
    return refuse('EvidenceIncomplete', 'could not determine which nodes are waiting for certificates', [
      factOf(closer.nodes, 'Nodes and CSRs', () => ''),
    ]);
  const all = closer.nodes.value;
  const { cluster } = observation;
  const nodes = request.node === undefined ? all : all.filter(({ name }) => name === request.node);
  if (request.node !== undefined && nodes.length === 0)
    return refuse('UnknownNode', `${cluster} has no Node ${request.node}`, []);
  const evidence = evidenceOf(closer, nodes);
  const late = notWaitingVerdict(question, nodes, evidence) ?? guard(question, all);
  if (late) return late;
  const unnamed = scriptsObjection(scriptsOf(certificateSteps), { scripts, runId });
  if (unnamed) return refuseFor(unnamed);
  const namesOf = (isMaster: boolean) =>
    nodes.filter((node) => node.isMaster === isMaster).map(({ name }) => name);
  const plan = planCertificates({
    cluster,
    ...(request.node === undefined ? {} : { node: request.node }),
    pins: { runId, scripts, masters: namesOf(true), ...workerPins(namesOf(false), closer) },
  });
  return { kind: 'proceed', plan, digest: digestOf(plan), because: plan.because, evidence };
}

function workerPins(workers: string[], closer: AwaitedCertificates) {
  const withoutHostKey = workers.filter((name) => closer.withoutHostKey?.includes(name));
  return { workers, ...(withoutHostKey.length > 0 && { withoutHostKey }) };
}

function notWaitingVerdict(
  question: CertificateQuestion,
  nodes: AwaitingNode[],
  evidence: Evidence[],
): Verdict | undefined {
  const { observation, request } = question;
  if (nodes.some(isWaiting)) return undefined;
  // A bootstrap CSR is trusted only once the kubelet stops posting status, and the Node lags by a minute or more.
  const lagging = observation.masters
    .filter(({ name, node }) => (request.node ?? name) === name && valueOf(node)?.ready !== 'Unknown')
    .map((master) => classify(master, observation))
    .filter((kubelet) => kubelet.standing === 'lost' && kubelet.class === 'C1')
    .map(({ node }) => node);
  // Without a controller manager the status never changes.
  if (lagging.length > 0)
    return (
      guard(question, nodes) ??
      wait(
        'NodeStatusStale',
        `the kubelet on ${listOf(lagging)} has no valid certificate, but its CSR is trusted only once the Node's status is Unknown, which takes about a minute`,
        evidence,
      )
    );
  const because = `no kubelet ${request.node === undefined ? `in ${observation.cluster}` : `on ${request.node}`} is waiting for a certificate`;
  return refuse('NothingAwaited', because, evidence);
}

function isWaiting({ pending }: AwaitingNode): boolean {
  return pending.client + pending.serving > 0;
}

function guard({ observation, closer }: CertificateQuestion, all: AwaitingNode[]): Refuse | undefined {
  const masters = all.filter(({ isMaster }) => isMaster).map(({ name }) => name);
  const found =
    signerObjection({ observation }) ??
    powersObjection(closer) ??
    quorumObjection(observation.masters, masters);
  return found && refuseFor(found);
}

function powersObjection({ powers }: AwaitedCertificates): Objection<CertificateRefusal> | undefined {
  const value = valueOf(powers);
  if (value?.approveClient && value.approveServing) return undefined;
  const missing = [
    ...(value?.approveClient ? [] : ['client']),
    ...(value?.approveServing ? [] : ['serving']),
  ];
  const fact = factOf(powers, "cpr's permissions", () => `cannot approve ${listOf(missing)} CSRs`);
  return value
    ? objection('PowersMissing', 'the cpr account does not have permission to approve kubelet CSRs', [fact])
    : objection('EvidenceIncomplete', 'could not determine which CSRs the cpr account may approve', [fact]);
}

const shownAtMost = 20;

/** Counts and states vary between observations, so they are evidence and not part of the plan. */
function evidenceOf(
  { nodes: { source }, strangers }: AwaitedCertificates,
  nodes: AwaitingNode[],
): Evidence[] {
  const waiting = nodes.filter(isWaiting);
  const silent = nodes.filter((node) => !isWaiting(node) && node.ready !== 'True');
  const more = waiting.length - shownAtMost;
  return [
    ...waiting.slice(0, shownAtMost).map(waitingFact),
    ...(more > 0 ? [`${more} more nodes are waiting`] : []),
    ...(silent.length > 0
      ? [`not Ready, with no pending CSR: ${listOf(silent.slice(0, shownAtMost).map(({ name }) => name))}`]
      : []),
    ...strangers.map(
      ({ because, count, examples }) =>
        `ignored: ${requests(count)} ${because} (${examples.join(', ')}${count > examples.length ? ', …' : ''})`,
    ),
  ].map((fact) => ({ fact, source }));
}

function waitingFact({ name, ready, pending: { client, serving } }: AwaitingNode): string {
  const kinds = [
    ...(client > 0 ? [`a client certificate (${requests(client)})`] : []),
    ...(serving > 0 ? [`a serving certificate (${requests(serving)})`] : []),
  ];
  return `${name} is waiting for ${listOf(kinds)}; Ready: ${ready}`;
}

function requests(count: number): string {
  return count === 1 ? '1 CSR' : `${count} CSRs`;
}
