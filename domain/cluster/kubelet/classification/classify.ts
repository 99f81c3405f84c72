import { platformOf } from '../../../platform/index.ts';
import type { MasterObservation, Observation } from '../../observation.ts';
import { valueOf } from '../../reading.ts';
import {
  clientFileFault,
  expiringEmbeddedCertificate,
  needsRelinkedKubeconfig,
  needsReplacement,
  reusableFiles,
} from '../certificate.ts';
import { kubeletFacts } from '../facts.ts';
import { isLeaseFresh, isOwnSubject, mastersGroup } from '../identity.ts';
import { kubeletCsrs } from '../kubelet-csrs.ts';
import { mirrorGaps } from '../mirror-pods.ts';
import { bootstrapRequester, removableAdminFiles } from '../names.ts';
import { apiUnreachableReason } from './api-connectivity.ts';
import type { Classification, KubeletClass, KubeletStatus, ObservedKubelet } from './classes.ts';
import { consequencesOf } from './consequences.ts';
import { classifyFromMustGather } from './from-must-gather.ts';
import { ruledOut } from './ruled-out.ts';

type Assessment = Pick<Classification, 'standing' | 'class' | 'fault' | 'sentence'>;

export function classify(master: MasterObservation, observation: Observation): Classification {
  const kubelet = valueOf(master.kubelet);
  const observed = kubelet && { master, kubelet, observation };
  const verdict = observed ? assess(observed) : assessUninspected(master, observation);
  const found: Classification = {
    node: master.name,
    evidence: kubeletFacts(master),
    ...verdict,
    ruledOut: [],
  };
  if (!observed || (verdict.standing !== 'lost' && verdict.standing !== 'latent')) return found;
  const evidence = [...found.evidence, ...consequencesOf(master, observation)];
  return { ...found, evidence, ruledOut: ruledOut(observed, verdict.class) };
}

function assessUninspected(master: MasterObservation, observation: Observation): Assessment {
  if (observation.origin === 'must-gather') return classifyFromMustGather(master, observation);
  const how = isReached(master)
    ? 'is reachable over SSH but could not be inspected'
    : 'is unreachable over SSH';
  return unknownBecause(`${master.name} ${how}`);
}

/** Whether SSH connected. A script that failed implies a connection. A reading without a cause is a network failure. */
export function isReached({ kubelet }: MasterObservation): boolean {
  return kubelet.known || (kubelet.cause !== undefined && kubelet.cause !== 'NodeUnreachable');
}

/** Order matters: each rule assumes that the earlier ones found nothing. */
function assess(observed: ObservedKubelet): Assessment {
  const { master, kubelet } = observed;
  if (['inactive', 'failed', 'deactivating'].includes(kubelet.unit.activeState))
    return (
      stoppedWithoutCertificate(observed) ??
      assessment('stopped', 'notAuthentication', `the kubelet on ${master.name} is not running`)
    );
  const node = valueOf(master.node);
  if (!node) return unknownBecause(`could not read Node ${master.name}`);
  const authenticates = provesAuthentication(node.leaseRenewedAt, observed);
  const foreign = foreignIdentity(observed, authenticates);
  if (foreign) return foreign;
  if (!authenticates) return hostFault(observed) ?? authenticationFault(observed);
  return latentFault(observed) ?? leftoverAdmin(observed) ?? hungFault(observed) ?? servingFault(observed);
}

/** Whether this renewal of the Lease shows that the kubelet authenticates. It may come from the previous process. */
function provesAuthentication(renewedAt: string | undefined, observed: ObservedKubelet): boolean {
  const { unit, identity, nodeTime } = observed.kubelet;
  const hasFileFault = clientFileFault(observed) !== undefined;
  // With a valid certificate, a kubelet that just started and has not renewed its Lease yet is not faulty.
  if (!hasFileFault && foreignSubject(observed) === undefined) return isLeaseFresh(renewedAt, nodeTime);
  // The previous process has exited, and the next one has not finished starting.
  if (unit.activeState === 'activating') return false;
  // A cluster-admin credential is never tried, so an unknown answer alone is no reason for doubt.
  const isDoubtful = identity.accepted === 'rejected' || (hasFileFault && identity.accepted !== 'yes');
  if (unit.startedAt === undefined || !isDoubtful) return isLeaseFresh(renewedAt, nodeTime, unit.startedAt);
  // systemd omits the fraction of a second, in which the previous process may still have renewed the Lease.
  return isLeaseFresh(renewedAt, nodeTime, new Date(Date.parse(unit.startedAt) + 1000).toISOString());
}

/**
 * Classifies a stopped kubelet that has no usable certificate as an authentication fault. Starting the kubelet would
 * not help, and the repair of the certificate starts it anyway.
 */
function stoppedWithoutCertificate(observed: ObservedKubelet): Assessment | undefined {
  const { master, kubelet } = observed;
  const { unitFile = '' } = valueOf(master.host)?.configuration?.kubelet ?? {};
  const isInService =
    master.node.known &&
    kubelet.kubeconfig.state === 'present' &&
    !['masked', 'disabled', 'not-found'].includes(unitFile);
  if (!isInService || !clientFileFault(observed) || hostFault(observed)) return undefined;
  // Existing CSRs are ignored, because their private key was lost when the kubelet process stopped.
  const found = authenticationFault(observed, 'stopped');
  return found.standing === 'lost' ? found : undefined;
}

function assessment(standing: KubeletStatus, kind: KubeletClass, sentence: string): Assessment {
  return { standing, class: kind, sentence };
}

/** Includes a cluster-admin certificate in the kubeconfig: the kubelet would use it for every renewal. */
function foreignIdentity(observed: ObservedKubelet, authenticates: boolean): Assessment | undefined {
  const subject = foreignSubject(observed);
  if (subject === undefined) return undefined;
  const sentence = `the kubelet on ${observed.master.name} has the wrong identity: ${subject}`;
  return assessment(authenticates ? 'latent' : 'lost', 'wrongIdentity', sentence);
}

function foreignSubject(observed: ObservedKubelet): string | undefined {
  const { master, kubelet } = observed;
  const { clientCertificate: certificate, kubeconfig } = kubelet;
  if (certificate.state === 'present' && !isOwnSubject(certificate, master.name))
    return `O=${certificate.organizations.join('+')}, CN=${certificate.commonName}`;
  if (kubeconfig.state !== 'present') return undefined;
  const { embeddedOrganizations: organizations = [], embeddedCommonName: commonName } = kubeconfig;
  if (organizations.includes(mastersGroup)) return `its kubeconfig contains a ${mastersGroup} certificate`;
  if (commonName === undefined || !needsRelinkedKubeconfig(observed)) return undefined;
  return isOwnSubject({ commonName, organizations }, master.name)
    ? undefined
    : `its kubeconfig contains a certificate for O=${organizations.join('+')}, CN=${commonName}`;
}

/** Left behind by a manual fix or an unfinished break-glass strategy. */
function leftoverAdmin({ master, kubelet }: ObservedKubelet): Assessment | undefined {
  const left = removableAdminFiles(kubelet);
  if (left.length === 0) return undefined;
  const sentence = `the kubelet on ${master.name} has the correct identity but also a leftover cluster-admin credential (${left.join(', ')})`;
  return assessment('latent', 'wrongIdentity', sentence);
}

/**
 * The kubelet still works with the certificate in memory. It rereads the file at the next start or renewal, so it must
 * not be restarted.
 */
function latentFault(observed: ObservedKubelet): Assessment | undefined {
  const { master } = observed;
  const wrong = clientFileFault(observed) ?? expiringEmbeddedCertificate(observed);
  if (!wrong) return undefined;
  const sentence = `the kubelet on ${master.name} still works, but its client certificate on disk is ${wrong}`;
  return assessment('latent', needsReplacement(wrong) ? 'certificateCorrupt' : 'linkMissing', sentence);
}

function servingFault({ master, kubelet }: ObservedKubelet): Assessment {
  const pods = valueOf(master.mirrorPods);
  const node = valueOf(master.node);
  const gaps = pods ? mirrorGaps(kubelet, pods) : ['its mirror pods could not be read'];
  const ready = node?.ready === 'True' ? [] : [`its Node is ${node?.ready ?? 'unknown'}`];
  const wrong = [...ready, ...gaps];
  if (wrong.length === 0)
    return assessment('healthy', 'notAuthentication', `the kubelet on ${master.name} is healthy`);
  const sentence = `the kubelet on ${master.name} authenticates as its node, but ${wrong.join('; ')}`;
  return assessment('ailing', 'notAuthentication', sentence);
}

/** The signer backdates certificates by five minutes, so a smaller clock skew cannot be the cause. */
const clockToleranceMs = 5 * 60_000;

/** A new certificate would not fix these faults, and clock skew makes a valid one look expired. */
function hostFault({ master, kubelet, observation }: ObservedKubelet): Assessment | undefined {
  const skew = Math.abs(Date.parse(kubelet.nodeTime) - Date.parse(observation.at));
  if (!(skew <= clockToleranceMs))
    return assessment(
      'ailing',
      'hostFault',
      `the clock on ${master.name} differs from the cpr worker's by more than five minutes`,
    );
  if (kubelet.disk.writable) return undefined;
  return assessment('ailing', 'hostFault', `/var/lib/kubelet on ${master.name} is not writable`);
}

/** A network fault is a host fault too, but it is checked last: the log covers 15 minutes, so it may have cleared. */
function networkFault({ master, kubelet }: ObservedKubelet): Assessment | undefined {
  const why = apiUnreachableReason(kubelet, kubelet.identity);
  if (why === undefined) return undefined;
  const sentence = `the kubelet on ${master.name} cannot reach the API server: ${why}`;
  return { ...assessment('ailing', 'hostFault', sentence), fault: 'cut-off' };
}

/** A hung unit is still active, so only a probe detects this. */
export function hungFault({ master, kubelet }: Omit<ObservedKubelet, 'observation'>): Assessment | undefined {
  if (kubelet.healthz === 'silent') {
    const sentence = `the kubelet on ${master.name} is hung: it is running but does not respond on its health port`;
    return { ...assessment('ailing', 'notAuthentication', sentence), fault: 'hung' };
  }
  if (kubelet.runtime !== 'silent') return undefined;
  const sentence = `the container runtime on ${master.name} is hung, so the kubelet cannot start or stop containers`;
  return { ...assessment('ailing', 'notAuthentication', sentence), fault: 'runtime-hung' };
}

function authenticationFault(observed: ObservedKubelet, stopped?: 'stopped'): Assessment {
  const { master, kubelet } = observed;
  const wrong = clientFileFault(observed);
  if (!wrong) return hungFault(observed) ?? networkFault(observed) ?? unexplained(master.name);
  const owner = stopped ? 'the stopped kubelet' : 'the kubelet';
  const sentence = `the client certificate of ${owner} on ${master.name} is ${wrong}`;
  if (needsReplacement(wrong)) return assessment('lost', 'certificateCorrupt', sentence);
  // No new certificate is needed if a valid one is still on disk.
  const [reusable] = reusableFiles(kubelet, master.name);
  if (reusable) {
    const withHint = `${sentence}, but a valid one is in the same directory (${reusable.path})`;
    return assessment('lost', 'linkMissing', withHint);
  }
  const fromCsr = stopped ? undefined : csrFault(observed);
  return fromCsr ?? bootstrapFault(observed, sentence);
}

/** A certificate from an unknown CA can also cause this. Only the API server log shows that. */
function unexplained(node: string): Assessment {
  const sentence = `the kubelet on ${node} is not renewing its Lease, although its client certificate has the correct subject and has not expired`;
  return assessment('ailing', 'notAuthentication', sentence);
}

/** The running kubelet has submitted a CSR. */
function csrFault(observed: ObservedKubelet): Assessment | undefined {
  const own = kubeletCsrs(observed);
  const without = `the kubelet on ${observed.master.name} has no client certificate, and its CSR`;
  const lost = (kind: KubeletClass, what: string) => assessment('lost', kind, `${without} ${what}`);
  if (own.some((csr) => csr.state === 'Approved' && !csr.issued))
    return lost('csrNotIssued', 'is approved but not issued');
  if (own.some((csr) => csr.state === 'Pending')) return lost('csrPending', 'is pending approval');
  const closed = own.find((csr) => csr.state === 'Denied' || csr.state === 'Failed');
  return closed ? lost('csrNotIssued', closed.state === 'Denied' ? 'was denied' : 'failed') : undefined;
}

/** Whether the kubelet can bootstrap a new certificate. `because` describes the fault in the old one. */
function bootstrapFault(observed: ObservedKubelet, because: string): Assessment {
  const { master, kubelet } = observed;
  const { file, accepted, tokenSubject } = kubelet.bootstrap;
  const lost = (kind: KubeletClass, what: string) =>
    assessment('lost', kind, `${because}, and its bootstrap credential ${what}`);
  const { title, credentials } = platformOf(observed.observation);
  // On a platform that keeps no bootstrap kubeconfig, one that exists is left over from the join, and its token has
  // probably expired.
  if (!credentials.keepsBootstrapKubeconfig && accepted !== 'yes')
    return assessment(
      'lost',
      'bootstrapRejected',
      `${because}, and a ${title} node keeps no bootstrap credential`,
    );
  if (file.state === 'missing') return lost('bootstrapRejected', 'is missing');
  if (file.state === 'unreadable') return lost('bootstrapRejected', 'cannot be parsed');
  if (file.embeddedOrganizations?.includes(mastersGroup))
    return lost('bootstrapRejected', 'is cluster-admin');
  if (accepted === 'yes') return lost('certificateUnusable', 'is valid');
  if (accepted === 'rejected') return lost('bootstrapRejected', 'is rejected');
  if (accepted === 'forbidden') {
    const isOwn = tokenSubject === bootstrapRequester;
    return lost(
      'bootstrapRejected',
      isOwn ? 'is authenticated but not allowed to create CSRs' : 'belongs to another identity',
    );
  }
  return (
    networkFault(observed) ??
    unknownBecause(`could not determine whether the bootstrap credential of ${master.name} is accepted`)
  );
}

function unknownBecause(sentence: string): Assessment {
  return { standing: 'unknown', sentence };
}
