import { kubeletStartOnApiClock, observedOnApiClock } from '../../../cluster/kubelet/kubelet-csrs.ts';
import type { KubeletEvidence, Observation, PendingKubeletCsr } from '../../../cluster/observation.ts';
import { type Evidence, evidenceFrom, factOf, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { listOf, shortListOf } from '../../../text.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
  waitsForApproval,
} from '../../definition.ts';

/** Findings about expired or expiring kubelet certificates and pending CSRs. */
export const certificateFindings = {
  /** A running kubelet rotates its certificate early, so several long-expired certificates imply a shutdown. */
  ClusterWasOff: {
    headline: 'certificates expired while the cluster was shut down',
    breaks: 'Node',
    find: (context) => {
      const {
        masters,
        observation: { cluster, origin },
      } = context;
      if (origin === 'must-gather') return shutdownInArchive(context);
      const expired = masters.flatMap((observed) => {
        const days = daysSinceExpiry(observed);
        return days === undefined ? [] : [{ ...observed, days }];
      });
      if (expired.length < 2 || expired.length < masters.length / 2) return undefined;
      const names = listOf(expired.map(({ master }) => master.name));
      const days = Math.min(...expired.map((one) => one.days));
      return {
        severity: 'critical',
        sentence: `the kubelet certificates on ${names} expired at least ${describeDays(days)} ago, while nothing was running to renew them`,
        evidence: expired.map(clientFact),
        remedy: {
          // Kubelets whose bootstrap credential has also expired cannot create a CSR.
          runbook: expired.some(waitsForApproval) ? 'NodeCertificates' : 'KubeletAuthRecovery',
          target: cluster,
        },
      };
    },
  },

  CertificateRequestsWaiting: {
    headline: 'kubelet CSRs are waiting for approval',
    find: (context) => {
      const waiting = newestPendingCsrs(context);
      const serving = waiting.filter(({ kind }) => kind === 'serving').map(nodeOf);
      const client = waiting.filter(({ kind }) => kind === 'client').map(nodeOf);
      if (waiting.length === 0) return undefined;
      const { cli, credentials } = platformOf(context.observation);
      if (credentials.keepsBootstrapKubeconfig && !waiting.some((one) => mayBeNode(nodeOf(one), context)))
        return unknownRequesters(waiting, context);
      // Without a permanent bootstrap credential, cpr approves only what a node has requested itself.
      const isApprovable =
        credentials.keepsBootstrapKubeconfig ||
        waiting.some(({ requester }) => requester.startsWith('system:node:'));
      const effects = [
        client.length === 0
          ? ''
          : `${shortListOf(client)} cannot join the cluster without a client certificate`,
        serving.length === 0
          ? ''
          : `\`${cli} logs\`, \`${cli} exec\` and \`${cli} debug\` fail on ${shortListOf(serving)} without a serving certificate`,
      ].filter((text) => text !== '');
      return {
        severity: 'warning',
        sentence: `CSRs from ${shortListOf([...new Set([...client, ...serving])])} are waiting for approval: ${effects.join(', and ')}`,
        evidence: pendingFacts(waiting, context.observation),
        ...(isApprovable
          ? { remedy: { runbook: 'NodeCertificates', target: context.observation.cluster } }
          : {
              commands: [
                `${cli} get csr`,
                `${cli} get clusterrolebinding kubeadm:node-autoapprove-bootstrap`,
              ],
            }),
      };
    },
  },

  KubeletCertificateEnding: {
    headline: "a certificate of NODE's kubelet is not being renewed",
    find: onEachMaster((observed) => {
      const kubelet = valueOf(observed.master.kubelet);
      const expiring = kubelet ? overdue(kubelet) : [];
      if (!kubelet || expiring.length === 0) return undefined;
      const hours = Math.min(...expiring.map(({ notAfter }) => hoursUntil(notAfter, kubelet)));
      const expiry = describeExpiry(hours);
      const which = listOf(expiring.map(({ kind }) => kind));
      return {
        severity: hours < 24 ? 'warning' : 'info',
        sentence: `the ${which} certificate of the kubelet on ${observed.master.name} ${expiry} and should have been renewed by now`,
        evidence: evidenceFrom(
          observed.master.kubelet.source,
          expiring.map(
            ({ kind, notBefore, notAfter }) => `${kind} certificate: valid from ${notBefore} to ${notAfter}`,
          ),
        ),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

function mayBeNode(name: string, { observation: { masters, workers } }: DiagnosisContext): boolean {
  // A client CSR's subject may not have been read.
  if (!workers?.known || name.startsWith('system:')) return true;
  return [...masters, ...workers.value].some((one) => one.name === name);
}

/** NodeCertificates approves only the CSRs of existing Nodes. */
function unknownRequesters(waiting: PendingKubeletCsr[], { observation }: DiagnosisContext): Occurrence {
  return {
    severity: 'warning',
    sentence: `CSRs from ${shortListOf([...new Set(waiting.map(nodeOf))])} are waiting for approval, but the cluster has no such Node`,
    evidence: pendingFacts(waiting, observation),
    fix: 'Approve them only for a machine that you are adding. If a node has changed its hostname, change that back instead.',
    commands: [`${platformOf(observation).cli} get csr`],
  };
}

function pendingFacts(waiting: PendingKubeletCsr[], { waitingRequests }: Observation): Evidence[] {
  return waiting.slice(0, maxCsrsShown).map(({ name, kind, createdAt, ...request }) => ({
    fact: `${name}: ${kind} certificate for ${nodeOf(request)}, pending since ${createdAt}`,
    source: waitingRequests?.source ?? '',
  }));
}

const hourMs = 3_600_000;

/** An archive has no certificates, but shows kubelets that have not reported for days and now request new ones. */
function shutdownInArchive({
  masters,
  observation: { at, cluster },
}: DiagnosisContext): Occurrence | undefined {
  const silent = masters.filter(waitsForApproval).flatMap(({ master: { name, node } }) => {
    const days = Math.floor((Date.parse(at) - Date.parse(valueOf(node)?.heartbeatAt ?? at)) / (24 * hourMs));
    return days >= 1 ? { name, node, days } : [];
  });
  if (silent.length === 0 || silent.length < masters.length / 2) return undefined;
  const days = Math.min(...silent.map((one) => one.days));
  return {
    severity: 'critical',
    sentence: `the kubelets on ${listOf(silent.map(({ name }) => name))} last reported ${describeDays(days)} ago, and their CSRs for new client certificates are waiting for approval`,
    evidence: silent.map(({ name, node }) =>
      factOf(node, `Node ${name}`, ({ heartbeatAt }) => `last heartbeat ${heartbeatAt}`),
    ),
    remedy: { runbook: 'NodeCertificates', target: cluster },
  };
}

/** Full days since the client certificate expired, by the node's clock. Undefined if less than one. */
function daysSinceExpiry({ master }: ObservedMaster): number | undefined {
  const kubelet = valueOf(master.kubelet);
  if (kubelet?.clientCertificate.state !== 'present') return undefined;
  const days = Math.floor(-hoursUntil(kubelet.clientCertificate.notAfter, kubelet) / 24);
  return days >= 1 ? days : undefined;
}

function clientFact({ master: { name, kubelet } }: ObservedMaster): Evidence {
  return factOf(kubelet, `client certificate of ${name}`, ({ clientCertificate: seen }) =>
    seen.state === 'present' ? `valid until ${seen.notAfter}` : seen.state,
  );
}

function hoursUntil(time: string, { nodeTime }: KubeletEvidence): number {
  return (Date.parse(time) - Date.parse(nodeTime)) / hourMs;
}

/** A kubelet rotates a certificate at 70 to 90% of its lifetime. Past that point, rotation has failed. */
const rotationDeadline = 0.9;

function overdue(kubelet: KubeletEvidence) {
  const { clientCertificate: client, servingCertificate: serving, nodeTime } = kubelet;
  const present = [
    ...(client.state === 'present' ? [{ kind: 'client', ...client }] : []),
    ...(serving?.state === 'present' ? [{ kind: 'serving', ...serving }] : []),
  ];
  const now = Date.parse(nodeTime);
  return present.filter(({ kind, notBefore, notAfter }) => {
    const [begin, end] = [Date.parse(notBefore), Date.parse(notAfter)];
    // An expired client certificate is a separate finding.
    return (now < end || kind === 'serving') && now - begin > rotationDeadline * (end - begin);
  });
}

const maxCsrsShown = 20;
/** The platform approves CSRs within seconds. A waiting kubelet creates one every 15 minutes, so old CSRs are stale. */
const pendingAgeMs = { atLeast: 120_000, atMost: hourMs };

/** The newest CSR per node and kind. */
function newestPendingCsrs(context: DiagnosisContext): PendingKubeletCsr[] {
  const { observation, masters } = context;
  const { waitingRequests, at } = observation;
  const without = masters.filter(lacksServingCertificate).map(({ master }) => master.name);
  const newest = new Map<string, PendingKubeletCsr>();
  for (const request of valueOf(waitingRequests) ?? []) {
    const node = nodeOf(request);
    const age = Date.parse(at) - Date.parse(request.createdAt);
    const isUrgent = request.kind === 'serving' && without.includes(node);
    if (!((isUrgent || age >= pendingAgeMs.atLeast) && age <= pendingAgeMs.atMost)) continue;
    if (request.kind === 'client' && !isAwaited(request, context)) continue;
    const before = newest.get(`${request.kind} ${node}`);
    if (!before || before.createdAt < request.createdAt) newest.set(`${request.kind} ${node}`, request);
  }
  return [...newest.values()];
}

/**
 * Whether a running kubelet is still waiting for this client CSR. A kubelet that has restarted since no longer has the
 * CSR's key. A stopped or unauthenticated kubelet is reported by another finding.
 */
function isAwaited(request: PendingKubeletCsr, { observation, masters }: DiagnosisContext): boolean {
  const { master, kubelet } = masters.find((one) => one.master.name === nodeOf(request)) ?? {};
  if (kubelet?.standing === 'lost' || kubelet?.standing === 'stopped') return false;
  const seen = valueOf(master?.kubelet);
  if (!seen) return request.requester.startsWith('system:node:') || !hasJoinedSince(request, observation);
  return !(Date.parse(request.createdAt) < kubeletStartOnApiClock(seen, observedOnApiClock(observation)));
}

/**
 * Whether the node has obtained a certificate since it created the CSR. A renewed Lease shows that, because a bootstrap
 * credential cannot renew one. A worker node's Ready condition counts only while the controller manager runs, because
 * it may otherwise be outdated.
 */
function hasJoinedSince(
  { node, createdAt }: PendingKubeletCsr,
  { masters, workers, signer }: Observation,
): boolean {
  const master = masters.find(({ name }) => name === node);
  if (master) return Date.parse(valueOf(master.node)?.leaseRenewedAt ?? '') > Date.parse(createdAt);
  const worker = valueOf(workers)?.find(({ name }) => name === node);
  return worker?.ready === 'True' && valueOf(signer)?.alive === true;
}

/** A node without a valid serving certificate needs one now, so its CSR is reported without the usual delay. */
function lacksServingCertificate({ master }: ObservedMaster): boolean {
  const kubelet = valueOf(master.kubelet);
  const serving = kubelet?.servingCertificate;
  if (!kubelet || !serving) return false;
  return serving.state !== 'present' || hoursUntil(serving.notAfter, kubelet) < 0;
}

function nodeOf({ node, requester }: Pick<PendingKubeletCsr, 'node' | 'requester'>): string {
  return node ?? requester.replace(/^system:node:/, '');
}

function describeDays(days: number): string {
  return days === 1 ? 'a day' : `${days} days`;
}

function describeExpiry(hoursLeft: number): string {
  if (hoursLeft < 0) return 'has expired';
  const days = Math.floor(hoursLeft / 24);
  return days >= 2 ? `expires in ${days} days` : `expires in ${Math.floor(hoursLeft)} hours`;
}
