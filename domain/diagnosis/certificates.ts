import type { KubeletEvidence, WaitingRequest } from '../cluster/observation.ts';
import { type Evidence, evidenceFrom, factOf, valueOf } from '../cluster/reading.ts';
import { listOf, shortListOf } from '../text.ts';
import { type Entry, type Looks, type MasterLook, onEachMaster, waitsForApproval } from './entry.ts';

/** Certificates of kubelets that have ended, or will, and requests for new ones that nobody answers. */
export const certificateFindings = {
  /** A running kubelet renews its certificate long before it ends. That several ended long ago has one explanation. */
  ClusterWasOff: {
    headline: 'the cluster was off for longer than its certificates last',
    find: ({ masters, observation: { cluster } }) => {
      const ended = masters.flatMap((look) => {
        const days = daysSinceEnd(look);
        return days === undefined ? [] : [{ look, days }];
      });
      if (ended.length < 2 || ended.length < masters.length / 2) return [];
      const names = listOf(ended.map(({ look }) => look.master.name));
      const days = Math.min(...ended.map((one) => one.days));
      return [
        {
          severity: 'critical',
          sentence: `the certificates of the kubelets on ${names} ended at least ${days === 1 ? 'a day' : `${days} days`} ago, while nothing was there to renew them`,
          evidence: ended.flatMap(({ look }) => clientFacts(look)),
          remedy: {
            // If their bootstrap credential has ended too, they cannot even ask.
            runbook: ended.some(({ look }) => waitsForApproval(look))
              ? 'NodeCertificates'
              : 'KubeletAuthRecovery',
            target: cluster,
          },
        },
      ];
    },
  },

  CertificateRequestsWaiting: {
    headline: 'kubelets wait for somebody to approve their certificates',
    causedBy: ['EtcdOutOfSpace', 'WritesRefused', 'ClusterWasOff'],
    find: (looks) => {
      const waiting = newestOfEach(looks);
      const serving = namesOf(waiting, 'serving');
      const client = namesOf(waiting, 'client');
      if (waiting.length === 0) return [];
      const effects = [
        client.length === 0
          ? ''
          : `without a client certificate ${shortListOf(client)} cannot join the cluster`,
        serving.length === 0
          ? ''
          : `\`oc logs\`, \`oc exec\` and \`oc debug\` fail on ${shortListOf(serving)} without a serving certificate`,
      ].filter((words) => words !== '');
      return [
        {
          severity: 'warning',
          sentence: `certificate requests of ${shortListOf([...new Set([...client, ...serving])])} wait for approval: ${effects.join(', and ')}`,
          evidence: waiting.slice(0, shownAtMost).map(({ name, kind, createdAt, ...request }) => ({
            fact: `${name}: ${kind} certificate for ${nodeOf(request)}, pending since ${createdAt}`,
            source: looks.observation.waitingRequests?.source ?? '',
          })),
          remedy: { runbook: 'NodeCertificates', target: looks.observation.cluster },
        },
      ];
    },
  },

  KubeletCertificateEnding: {
    headline: "a certificate of NODE's kubelet is not renewed",
    causedBy: ['ClusterWasOff', 'CertificateRequestsWaiting', 'SignerDown'],
    find: onEachMaster((look) => {
      const kubelet = valueOf(look.master.kubelet);
      const ending = kubelet ? overdue(kubelet) : [];
      if (!kubelet || ending.length === 0) return undefined;
      const hours = Math.min(...ending.map(({ notAfter }) => hoursUntil(notAfter, kubelet)));
      const days = Math.floor(hours / 24);
      const ends =
        hours < 0 ? 'has ended' : `ends in ${days >= 2 ? `${days} days` : `${Math.floor(hours)} hours`}`;
      const which = listOf(ending.map(({ kind }) => kind));
      return {
        severity: hours < 24 ? 'warning' : 'info',
        sentence: `the ${which} certificate of the kubelet on ${look.master.name} ${ends}, and should have been renewed by now`,
        evidence: evidenceFrom(
          look.master.kubelet.source,
          ending.map(
            ({ kind, notBefore, notAfter }) => `${kind} certificate: valid from ${notBefore} to ${notAfter}`,
          ),
        ),
      };
    }),
  },
} satisfies Record<string, Entry>;

const hourMs = 3_600_000;

/** Whole days since its client certificate ended, by the node's clock; undefined: it has not, or less than a day ago. */
function daysSinceEnd({ master }: MasterLook): number | undefined {
  const kubelet = valueOf(master.kubelet);
  if (kubelet?.clientCertificate.state !== 'present') return undefined;
  const days = Math.floor(-hoursUntil(kubelet.clientCertificate.notAfter, kubelet) / 24);
  return days >= 1 ? days : undefined;
}

function clientFacts({ master: { name, kubelet } }: MasterLook): Evidence[] {
  return [
    factOf(kubelet, `client certificate of ${name}`, ({ clientCertificate: seen }) =>
      seen.state === 'present' ? `valid until ${seen.notAfter}` : seen.state,
    ),
  ];
}

function hoursUntil(time: string, { nodeTime }: KubeletEvidence): number {
  return (Date.parse(time) - Date.parse(nodeTime)) / hourMs;
}

/** A kubelet renews a certificate when 70 to 90 % of its time are over. One that is older is not being renewed. */
const renewedBy = 0.9;

function overdue(kubelet: KubeletEvidence) {
  const { clientCertificate: client, servingCertificate: serving, nodeTime } = kubelet;
  const present = [
    ...(client.state === 'present' ? [{ kind: 'client', ...client }] : []),
    ...(serving?.state === 'present' ? [{ kind: 'serving', ...serving }] : []),
  ];
  return present.filter(({ kind, notBefore, notAfter }) => {
    const [begin, end, now] = [notBefore, notAfter, nodeTime].map((time) => Date.parse(time)) as [
      number,
      number,
      number,
    ];
    // A client certificate that has ended is another finding.
    return (now < end || kind === 'serving') && now - begin > renewedBy * (end - begin);
  });
}

const shownAtMost = 20;
/** The platform approves within seconds. A kubelet that still waits asks again every 15 minutes, so an old request is a remnant. */
const waitsForMs = { atLeast: 120_000, atMost: hourMs };

/** Each node's newest request of each kind. A master whose kubelet is stopped or has no client certificate is a finding of its own. */
function newestOfEach({ observation, masters }: Looks): WaitingRequest[] {
  const { waitingRequests, at } = observation;
  const lost = masters
    .filter(({ kubelet }) => kubelet.standing === 'lost' || kubelet.standing === 'stopped')
    .map(({ master }) => master.name);
  const without = masters.filter(lacksServing).map(({ master }) => master.name);
  const newest = new Map<string, WaitingRequest>();
  for (const request of (waitingRequests && valueOf(waitingRequests)) ?? []) {
    const node = nodeOf(request);
    const age = Date.parse(at) - Date.parse(request.createdAt);
    const isUrgent = request.kind === 'serving' && without.includes(node);
    if (!((isUrgent || age >= waitsForMs.atLeast) && age <= waitsForMs.atMost)) continue;
    if (request.kind === 'client' && lost.includes(node)) continue;
    const before = newest.get(`${request.kind} ${node}`);
    if (!before || before.createdAt < request.createdAt) newest.set(`${request.kind} ${node}`, request);
  }
  return [...newest.values()];
}

/** It needs one now, so its request counts from the beginning. */
function lacksServing({ master }: MasterLook): boolean {
  const kubelet = valueOf(master.kubelet);
  const serving = kubelet?.servingCertificate;
  if (!kubelet || !serving) return false;
  return serving.state !== 'present' || hoursUntil(serving.notAfter, kubelet) < 0;
}

function nodeOf({ node, requester }: Pick<WaitingRequest, 'node' | 'requester'>): string {
  return node ?? requester.replace(/^system:node:/, '');
}

function namesOf(requests: WaitingRequest[], wanted: WaitingRequest['kind']): string[] {
  return requests.filter(({ kind }) => kind === wanted).map(nodeOf);
}
