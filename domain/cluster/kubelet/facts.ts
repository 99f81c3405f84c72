import type {
  ApiFaults,
  JournalCounts,
  KubeletEvidence,
  LocalIssuer,
  MasterObservation,
} from '../observation.ts';
import { type Evidence, evidenceFrom, factOf } from '../reading.ts';
import { mirrorGaps } from './mirror-pods.ts';
import { pathsOf } from './names.ts';

/** The evidence about one master's kubelet, one fact per line. */
export function kubeletFacts(master: MasterObservation): Evidence[] {
  const { node, kubelet, mirrorPods } = master;
  const nodeFact = factOf(
    node,
    `Node ${master.name}`,
    ({ ready, readyReason, readyMessage, leaseRenewedAt }) => {
      const why = [readyReason, readyMessage].filter((part) => part !== '').join(': ');
      const reason = why === '' ? '' : ` (${why})`;
      return `Ready=${ready}${reason}, Lease renewed ${leaseRenewedAt ?? 'never'}`;
    },
  );
  if (!kubelet.known)
    return [nodeFact, factOf(kubelet, `kubelet on ${master.name}`, () => ''), ...gatheredLog(master)];
  const podsFact = factOf(
    mirrorPods,
    'mirror pods',
    (pods) => mirrorGaps(kubelet.value, pods).join('; ') || 'one for every manifest',
  );
  return [nodeFact, ...evidenceFrom(kubelet.source, nodeFacts(kubelet.value)), podsFact];
}

function gatheredLog({ kubeletLog }: MasterObservation): Evidence[] {
  return kubeletLog?.known ? evidenceFrom(kubeletLog.source, logFacts(kubeletLog.value)) : [];
}

function logFacts({ journal, apiFaults }: Pick<KubeletEvidence, 'journal' | 'apiFaults'>): string[] {
  return [journalFact(journal), apiFact(apiFaults)].filter((fact) => fact !== '');
}

function nodeFacts(kubelet: KubeletEvidence): string[] {
  const { unit, nodeTime, healthz, runtime, issuer } = kubelet;
  const paths = pathsOf(kubelet);
  // systemd also reports none while it runs ExecStartPre before a restart.
  const started = unit.startedAt === undefined ? 'no start time' : `started ${unit.startedAt}`;
  return [
    `kubelet.service: ${unit.activeState}/${unit.subState}, ${started}, restarts ${unit.restarts}, node time ${nodeTime}`,
    `client certificate ${paths.clientCertificate}: ${certificateFact(kubelet)}`,
    `bootstrap credential ${paths.bootstrap}: ${bootstrapFact(kubelet)}`,
    ...(issuer ? [`kubeconfig ${paths.kubeconfig}: ${kubeconfigFact(kubelet)}`, issuerFact(issuer)] : []),
    healthz === undefined || healthz === 'answers' ? '' : `health port 10248: ${healthz}`,
    runtime === 'silent' ? 'the container runtime is unresponsive' : '',
    ...logFacts(kubelet),
  ].filter((fact) => fact !== '');
}

function certificateFact({ clientCertificate: certificate }: KubeletEvidence): string {
  switch (certificate.state) {
    case 'missing':
      return 'missing';
    case 'dangling':
      return `a symlink to ${certificate.target}, which is missing`;
    case 'corrupt':
      return `corrupt (${certificate.detail})`;
    case 'present': {
      const subject = `O=${certificate.organizations.join('+')}, CN=${certificate.commonName}`;
      const fileType = certificate.isSymlink ? '' : ', a regular file instead of a symlink';
      return `${subject}, issued by ${certificate.issuer}, valid until ${certificate.notAfter}${fileType}`;
    }
  }
}

function kubeconfigFact({ kubeconfig }: KubeletEvidence): string {
  if (kubeconfig.state !== 'present') return kubeconfig.state;
  const { server, certificatePath, embeddedNotAfter, credential } = kubeconfig;
  const embedded = embeddedNotAfter && `embedded, valid until ${embeddedNotAfter}`;
  return `server ${server}, credential ${certificatePath ?? embedded ?? credential}`;
}

function issuerFact(issuer: LocalIssuer): string {
  return issuer.state === 'usable'
    ? `cluster CA ${issuer.path}: valid, and its key is on the node`
    : issuer.fault;
}

function bootstrapFact({ bootstrap }: KubeletEvidence): string {
  const { file, accepted, detail, tokenSubject, tokenExpiresAt } = bootstrap;
  if (file.state === 'missing') return 'missing';
  if (file.state === 'unreadable') return `cannot be parsed (${file.detail})`;
  const expiry = tokenExpiresAt === undefined ? 'no expiry' : `expires ${tokenExpiresAt}`;
  const token = tokenSubject === undefined ? '' : `, token for ${tokenSubject}, ${expiry}`;
  const result = accepted === 'yes' ? 'accepted' : `${accepted} (${detail})`;
  return `${result}${token}, server ${file.server}`;
}

/** Quoted from the log, so that users can search for them. */
const logPatterns: [keyof Omit<JournalCounts, 'incomplete'>, string][] = [
  ['anonymousForbidden', '\'User "system:anonymous" cannot …\''],
  ['clientCertificateUnreadable', "'unable to read existing bootstrap client config'"],
  ['clientCertificateExpired', "'existing bootstrap client certificate … is expired'"],
  ['bootstrapFileMissing', "'unable to load bootstrap kubeconfig'"],
  ['csrRejected', "'cannot create certificate signing request: Unauthorized'"],
  ['exitingServerResponsive', "'… the server is responsive, exiting'"],
  ['waitingServerNotResponsive', "'… but the server is not responsive'"],
  ['corruptPem', "'could not convert data … into cert/key pair'"],
  ['apiUnreachable', 'API server unreachable'],
  ['serverCertificateUntrusted', 'API server certificate not trusted'],
];

const faults: Record<keyof ApiFaults, string> = {
  dns: 'DNS lookup failed',
  timedOut: 'timed out',
  refused: 'connection refused',
  unroutable: 'no route to host',
  certificate: 'server certificate not trusted',
  deadConnection: 'closed connection used',
};

function apiFact(apiFaults?: ApiFaults): string {
  const counted = Object.entries(apiFaults ?? {}).filter(([, times]) => times > 0);
  const parts = counted.map(([fault, times]) => `${faults[fault as keyof ApiFaults]} ${times} times`);
  return parts.length === 0 ? '' : `API server errors in the kubelet log: ${parts.join(', ')}`;
}

function journalFact(journal: JournalCounts): string {
  const counted = logPatterns
    .filter(([name]) => journal[name] > 0)
    .map(([name, pattern]) => `${pattern} ${journal[name]} times`);
  const unread = journal.incomplete ? ['only partially read, so there may be more'] : [];
  const parts = [...counted, ...unread];
  return parts.length === 0
    ? ''
    : `kubelet journal, last ${journal.windowMinutes} minutes: ${parts.join(', ')}`;
}
