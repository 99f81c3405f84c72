import { classify } from '../../cluster/kubelet/classification/classify.ts';
import { type Evidence, factOf, valueOf } from '../../cluster/reading.ts';
import { ifDefined } from '../../if-defined.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { checkSigner } from '../../run/preflight/masters.ts';
import { type PreflightFailure, preflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { kubeletDowntime, onSingleNode } from '../../run/single-node.ts';
import { pinStepScripts, planSteps } from '../../run/step.ts';
import { type Decision, propose, type Refuse, wait } from '../../run/verdict.ts';
import { listOf, shortListOf } from '../../text.ts';
import { isWaiting, type NodeCsrStatus, type PendingCertificates } from './observation.ts';
import type { NodeCertificatePlan, NodeCertificatePlanInput } from './parameters.ts';
import { checkEtcdMajority } from './quorum.ts';
import { type CertificateRefusal, refuse, refuseFor } from './refusals.ts';
import { certificateSteps } from './steps.ts';

export interface CertificateDecision extends DecisionInput {
  closer: PendingCertificates;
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
 */
export function decideNodeCertificates(input: CertificateDecision): Decision<NodeCertificatePlan> {
  const { observation, closer, request, runId, scripts } = input;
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
  const late = notWaitingVerdict(input, nodes, evidence) ?? runPreflightChecks(input, all);
  if (late) return late;
  const namesOf = (isMaster: boolean) =>
    nodes.filter((node) => node.isMaster === isMaster).map(({ name }) => name);
  const plan = planCertificates({
    cluster,
    ...ifDefined({ node: request.node }),
    pins: {
      runId,
      scripts: pinStepScripts(scripts, certificateSteps),
      ...onPlatform(observation),
      ...onSingleNode(observation, namesOf(true)[0]),
      masters: namesOf(true),
      ...workerParameters(namesOf(false), closer),
    },
  });
  return propose(plan, evidence);
}

function workerParameters(workers: string[], details: PendingCertificates) {
  const withoutHostKey = workers.filter((name) => details.withoutHostKey?.includes(name));
  return { workers, ...(withoutHostKey.length > 0 && { withoutHostKey }) };
}

function notWaitingVerdict(
  input: CertificateDecision,
  nodes: NodeCsrStatus[],
  evidence: Evidence[],
): Decision<NodeCertificatePlan> | undefined {
  const { observation, request } = input;
  if (nodes.some(isWaiting)) return undefined;
  // A bootstrap CSR is trusted only once the kubelet stops posting status, and the Node lags by a minute or more.
  const lagging = observation.masters
    .filter(({ name, node }) => (request.node ?? name) === name && valueOf(node)?.ready !== 'Unknown')
    .map((master) => classify(master, observation))
    .filter((kubelet) => kubelet.standing === 'lost' && kubelet.class === 'csrPending')
    .map(({ node }) => node);
  // Without a controller manager the status never changes.
  if (lagging.length > 0)
    return (
      runPreflightChecks(input, nodes) ??
      wait(
        'NodeStatusStale',
        `the kubelet on ${listOf(lagging)} has no valid certificate, but its CSR is trusted only once the Node's status is Unknown, which takes about a minute`,
        evidence,
      )
    );
  const where = request.node === undefined ? `in ${observation.cluster}` : `on ${request.node}`;
  const because = `no kubelet ${where} is waiting for a certificate`;
  return refuse('NothingAwaited', because, evidence);
}

function runPreflightChecks(
  { observation, closer }: CertificateDecision,
  all: NodeCsrStatus[],
): Refuse | undefined {
  const masters = all.filter(({ isMaster }) => isMaster).map(({ name }) => name);
  const failure =
    checkSigner({ observation }) ??
    checkPermissions(closer) ??
    checkEtcdMajority(observation.masters, masters);
  return failure && refuseFor(failure);
}

function checkPermissions({ powers }: PendingCertificates): PreflightFailure<CertificateRefusal> | undefined {
  const value = valueOf(powers);
  const missing = [
    ...(value?.approveClient ? [] : ['client']),
    ...(value?.approveServing ? [] : ['serving']),
  ];
  if (missing.length === 0) return undefined;
  const evidence = [factOf(powers, "cpr's permissions", () => `cannot approve ${listOf(missing)} CSRs`)];
  const denied = 'the cpr account does not have permission to approve kubelet CSRs';
  if (value) return preflightFailure('PowersMissing', denied, evidence);
  const unknown = 'could not determine which CSRs the cpr account may approve';
  return preflightFailure('EvidenceIncomplete', unknown, evidence);
}

const maxShown = 20;

/** Counts and states vary between observations, so they are evidence and not part of the plan. */
function evidenceOf(
  { nodes: { source }, strangers }: PendingCertificates,
  nodes: NodeCsrStatus[],
): Evidence[] {
  const waiting = nodes.filter(isWaiting);
  const notReady = nodes.filter((node) => !isWaiting(node) && node.ready !== 'True');
  const more = waiting.length - maxShown;
  return [
    ...waiting.slice(0, maxShown).map(waitingFact),
    ...(more > 0 ? [`${more} more nodes are waiting`] : []),
    ...(notReady.length > 0
      ? [`not Ready, with no pending CSR: ${listOf(notReady.slice(0, maxShown).map(({ name }) => name))}`]
      : []),
    ...strangers.map(({ because, count, examples }) => {
      const ellipsis = count > examples.length ? ', …' : '';
      return `ignored: ${csrCount(count)} ${because} (${examples.join(', ')}${ellipsis})`;
    }),
  ].map((fact) => ({ fact, source }));
}

function waitingFact({ name, ready, pending: { client, serving } }: NodeCsrStatus): string {
  const kinds = [
    ...(client > 0 ? [`a client certificate (${csrCount(client)})`] : []),
    ...(serving > 0 ? [`a serving certificate (${csrCount(serving)})`] : []),
  ];
  return `${name} is waiting for ${listOf(kinds)}; Ready: ${ready}`;
}

function csrCount(count: number): string {
  return count === 1 ? '1 CSR' : `${count} CSRs`;
}

function planCertificates(input: NodeCertificatePlanInput): NodeCertificatePlan {
  const { cluster, node, pins: params } = input;
  const target = node ?? cluster;
  const { cli, title, credentials } = platformOf(params);
  return {
    runbook: 'NodeCertificates',
    cluster,
    target,
    because:
      node === undefined
        ? `Kubelets in ${cluster} are waiting for certificates, and their CSRs are not being approved.`
        : `The kubelet on ${node} is waiting for a certificate, and its CSR is not being approved.`,
    steps: planSteps(certificateSteps, input, target),
    proof: [
      'each node that received certificates is Ready and stays Ready',
      `its kubelet presents a serving certificate, which \`${cli} logs\` and \`${cli} exec\` require`,
    ],
    residualRisk: [
      ...kubeletDowntime(params),
      ...hostKeyWarning(input),
      `An issued certificate cannot be revoked. It stays valid until it expires, for up to ${credentials.kubeletCertificateLifetime}.`,
      credentials.approvesServingCsrs
        ? 'This run did not determine why the CSRs were not approved. If the cluster was not powered off, find out why its CSR approver is not working, or the kubelets will be stuck again at their next rotation.'
        : `Nothing in ${title} approves serving CSRs, so with serverTLSBootstrap the kubelets wait again at their next rotation, unless you install an approver.`,
      'A node that starts later will also be stuck. Run the recovery again, or let the health check propose it.',
    ],
    pins: params,
  };
}

export function hostKeyWarning({
  cluster,
  pins: { withoutHostKey, workers },
}: Pick<NodeCertificatePlanInput, 'cluster' | 'pins'>): string[] {
  if (!withoutHostKey) return [];
  return [
    `No SSH host key is known for ${withoutHostKey.length} of ${workers.length} worker nodes (${shortListOf(withoutHostKey)}), so their CSRs will not be approved. \`cpr setup ${cluster}\` collects the keys.`,
  ];
}
