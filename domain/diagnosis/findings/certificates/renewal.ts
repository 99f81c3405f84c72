import type { ControlPlaneCertificate } from '../../../cluster/host/host.ts';
import {
  endsBefore,
  isCa,
  isDue,
  isInUse,
  isKubelets,
  lacksKubeletCertificate,
} from '../../../cluster/host/kubeadm-certificates.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, valueOf } from '../../../cluster/reading.ts';
import { ifDefined } from '../../../if-defined.ts';
import { shellWord } from '../../../shell.ts';
import { formatDuration, listOf } from '../../../text.ts';
import { loggedFact } from '../../causes/own-errors.ts';
import { isReset } from '../../configuration/machine.ts';
import type { DiagnosisContext, FindingDefinition, Occurrence } from '../../definition.ts';
import { breaksQuorum, isApiWorking } from '../etcd/members.ts';
import { notLoadedOn, oldCredentialErrors } from './not-loaded.ts';

export const controlPlaneCertificateFindings = {
  ControlPlaneCertificateInvalid: {
    headline: ['control plane certificates are invalid', 'control plane certificates expire soon'],
    breaks: 'API server',
    find: ({ observation }) => {
      const all = certificatesIn(observation).flatMap(({ certificate, node, source }) => {
        const problem = problemOf(certificate, Date.parse(observation.at));
        return problem
          ? { name: certificate.name, node, source, isInvalid: problem.isInvalid, text: problem.text }
          : [];
      });
      const invalid = all.filter(({ isInvalid }) => isInvalid);
      const found = invalid.length > 0 ? invalid : all;
      // OpenShift renews the others by itself.
      const first = found.find(({ name }) => isSiteCertificate(name)) ?? found[0];
      if (!first) return undefined;
      const { node, name, text, isInvalid } = first;
      const state = isInvalid ? 'cannot be used' : 'will expire soon';
      const more = found.length === 1 ? '' : `, and ${found.length - 1} more ${state}`;
      const where = node === undefined ? '' : ` on ${node}`;
      return {
        severity: isInvalid ? 'critical' : 'warning',
        ...(node !== undefined && found.every((one) => one.node === node) && { node }),
        sentence: `the certificate ${name}${where} ${text}${more}`,
        evidence: all.slice(0, 20).map((one) => ({ fact: `${one.name} ${one.text}`, source: one.source })),
        ...(node === undefined
          ? { commands: ['oc get csr', 'oc get clusteroperators kube-apiserver'] }
          : { commands: [`sudo openssl x509 -noout -dates -in ${shellWord(name)}`], commandsOn: node }),
        ...(isSiteCertificate(name) && siteCertificateAdvice),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** The API server's operator copies a site's named certificates to Secrets of these names. */
function isSiteCertificate(name: string): boolean {
  return /\buser-serving-cert(-\d+)?\b/.test(name);
}

const siteCertificateAdvice = {
  fix: 'Your site supplied this certificate, so OpenShift does not renew it. The first command shows its Secret. Replace that with the new certificate and key. If oc rejects the old certificate, use localhost-recovery.kubeconfig on a master.',
  commands: [
    "oc get apiserver cluster -o jsonpath='{.spec.servingCerts.namedCertificates}'",
    'oc -n openshift-config create secret tls SECRET --cert=tls.crt --key=tls.key \\',
    '--dry-run=client -o yaml | oc replace -f -',
  ],
};

interface FoundCertificate {
  certificate: ControlPlaneCertificate;
  source: string;
  node?: string;
}

function certificatesIn({ masters, functions }: Observation): FoundCertificate[] {
  const secrets = functions?.certificates;
  return [
    ...masters.flatMap(({ name, host }) =>
      (valueOf(host)?.certificates ?? []).map((certificate) => ({
        certificate,
        node: name,
        source: host?.source ?? '',
      })),
    ),
    ...(valueOf(secrets) ?? []).map((certificate) => ({ certificate, source: secrets?.source ?? '' })),
  ];
}

const DAY_MS = 86_400_000;

/** OpenShift rotates a certificate at 80% of its lifetime at the latest. */
function problemOf(
  certificate: ControlPlaneCertificate,
  nowMs: number,
): { isInvalid: boolean; text: string } | undefined {
  const { validity, role } = certificate;
  if (role === 'kubelet') return undefined;
  if (!validity) return { isInvalid: true, text: 'cannot be parsed' };
  const [fromMs, untilMs] = [Date.parse(validity.notBefore), Date.parse(validity.notAfter)];
  // `certificateRenewalFindings` reports the expiry of the certificates that a runbook renews.
  if (role !== undefined && !isCa(certificate) && fromMs - nowMs <= 5 * 60_000) return undefined;
  if (untilMs < nowMs) return { isInvalid: true, text: `expired ${describeSpan(nowMs - untilMs)} ago` };
  if (fromMs - nowMs > 5 * 60_000)
    return { isInvalid: true, text: `is not valid until ${validity.notBefore}` };
  const isOverdue = untilMs - nowMs < Math.min((untilMs - fromMs) / 10, 30 * DAY_MS);
  return isOverdue ? { isInvalid: false, text: `expires in ${describeSpan(untilMs - nowMs)}` } : undefined;
}

export function describeSpan(ms: number): string {
  return ms < 2 * DAY_MS ? formatDuration(ms, { pad: false }) : `${Math.floor(ms / DAY_MS)} days`;
}

/**
 * Findings about the certificates that no operator renews, which are those that have a `role`. The
 * ControlPlaneCertificates runbook repairs them.
 */
export const certificateRenewalFindings = {
  ControlPlaneCertificatesExpired: {
    headline: 'the control plane certificates have expired',
    breaks: 'certificates',
    find: (context) => {
      const expired = expiredIn(context);
      if (expired.length === 0) return kubeletsWithoutCertificate(context);
      if (isClusterWide(context, nodesOf(expired))) return outage(expired, context.observation);
      return nodesOf(expired).map((node): Occurrence => {
        const own = expired.filter(({ master }) => master.name === node);
        const headline = `the control plane certificates on ${node} have expired`;
        return Object.assign(outage(own, context.observation), { node, headline });
      });
    },
  },

  ControlPlaneCertificatesExpiring: {
    headline: 'the control plane certificates expire soon',
    find: (context) => {
      // The renewal of expired certificates comes first.
      if (expiredIn(context).length > 0) return undefined;
      const { observation } = context;
      const nowMs = Date.parse(observation.at);
      const due = certificatesWhere(
        observation,
        (one) => isDue(one, nowMs) && !(isKubelets(one) && endsBefore(one, nowMs)),
      );
      if (due.length === 0) return undefined;
      return { severity: 'warning', ...describe(due, observation), remedy: remedyFor(observation) };
    },
  },

  RenewedCertificatesNotLoaded: {
    headline: ['the controllers still use expired certificates', 'renewed certificates are not in use yet'],
    find: ({ observation }) => {
      const found = observation.masters.flatMap(notLoadedOn);
      if (found.length === 0) return undefined;
      const haveStopped = valueOf(observation.signer)?.alive === false;
      const errors = observation.masters.flatMap((master) =>
        oldCredentialErrors(master).map((error) => loggedFact(master, error)),
      );
      const components = listOf([...new Set(found.map(({ component }) => component))]);
      const effect =
        haveStopped || errors.length > 0
          ? 'still use the previous ones'
          : 'will stop working when the previous ones expire';
      return {
        severity: haveStopped ? 'critical' : 'warning',
        sentence: `the certificates on ${listOf(nodesOf(found))} changed, but ${components} did not restart, and ${effect}`,
        evidence: found.map(({ master, certificate, component }) => ({
          fact: `${certificate.name} was modified at ${certificate.modifiedAt}, after ${component} started`,
          source: master.host?.source ?? '',
        })),
        errors,
        remedy: remedyFor(observation),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

interface Found {
  master: MasterObservation;
  certificate: ControlPlaneCertificate;
}

/** Sorted by expiry. */
function certificatesWhere(
  { masters }: Observation,
  matches: (certificate: ControlPlaneCertificate) => boolean,
): Found[] {
  return masters
    .flatMap((master) =>
      (valueOf(master.host)?.certificates ?? []).map((certificate) => ({ master, certificate })),
    )
    .filter(({ certificate }) => matches(certificate))
    .toSorted((left, right) => endOf(left) - endOf(right));
}

/** While the API works, an expired kubelet certificate alone is left to KubeletAuthRecovery. */
function expiredIn(context: DiagnosisContext): Found[] {
  const { observation } = context;
  const nowMs = Date.parse(observation.at);
  const expired = certificatesWhere(observation, (one) => isInUse(one) && endsBefore(one, nowMs));
  return isApiWorking(context) && expired.every(({ certificate }) => isKubelets(certificate)) ? [] : expired;
}

/**
 * Finds kubelets whose certificate is missing while the API is down. They are reported like an expiry, because the
 * effect is the same, and KubeletAuthRecovery cannot run without the API.
 */
function kubeletsWithoutCertificate(context: DiagnosisContext): Occurrence[] {
  if (isApiWorking(context)) return [];
  const { observation } = context;
  const affected = observation.masters
    .filter((master) => !isReset(master))
    .filter(
      ({ host, kubelet, apiServer }) =>
        lacksKubeletCertificate(valueOf(host)?.certificates ?? []) &&
        valueOf(kubelet)?.healthz === 'refused' &&
        valueOf(apiServer)?.healthy === false,
    );
  const occurrence = (masters: MasterObservation[], node?: string): Occurrence => {
    const names = listOf(masters.map(({ name }) => name));
    return {
      severity: 'critical',
      ...ifDefined({ node }),
      headline: `the kubelet on ${names} has no certificate, and the API is down`,
      sentence: `the client certificate of the kubelet on ${names} is missing or cannot be parsed, so it cannot start the control plane`,
      evidence: masters.map(({ name, host }) => ({
        fact: `${name}: no kubelet client certificate`,
        source: host?.source ?? '',
      })),
      remedy: remedyFor(observation),
      repairFirst: true,
    };
  };
  const nodes = affected.map(({ name }) => name);
  if (isClusterWide(context, nodes)) return [occurrence(affected)];
  return affected.map((master) => occurrence([master], master.name));
}

/** Whether the failure of these nodes breaks a quorum that would otherwise exist. */
function isClusterWide({ members }: DiagnosisContext, nodes: string[]): boolean {
  const affected = members.filter(({ name }) => nodes.includes(name));
  const failed = members.filter((one) => !affected.includes(one) && !valueOf(one.health)?.healthy);
  return breaksQuorum(members, [...affected, ...failed]) && !breaksQuorum(members, failed);
}

function outage(expired: Found[], observation: Observation): Occurrence {
  const stopsEtcd = expired.some(({ certificate: { role = '' } }) => /^(etcd-|kubelet$)/.test(role));
  return {
    severity: 'critical',
    ...describe(expired, observation),
    ...(!stopsEtcd && { doesNotExplain: ['EtcdQuorumLost', 'EtcdNoLeader', 'EtcdMemberUnhealthy'] }),
    remedy: remedyFor(observation),
    repairFirst: true,
  };
}

function describe(found: Found[], { at }: Observation): { sentence: string; evidence: Evidence[] } {
  const expiry = (one: Found) => {
    const leftMs = endOf(one) - Date.parse(at);
    if (leftMs < 0) return `expired ${describeSpan(-leftMs)} ago`;
    // The date is included because an alert may be read days after it was sent.
    return `expires in ${describeSpan(leftMs)}, on ${new Date(endOf(one)).toJSON()?.slice(0, 10)}`;
  };
  const first = found[0]!;
  const more =
    found.length === 1 ? '' : `; ${found.length} certificates on ${listOf(nodesOf(found))} need renewal`;
  return {
    sentence: `the certificate ${first.certificate.name} on ${first.master.name} ${expiry(first)}${more}`,
    evidence: nodesOf(found).map((node) => {
      const own = found.filter(({ master }) => master.name === node);
      const roles = own.map(({ certificate }) => certificate.role ?? '').toSorted();
      return {
        fact: `${node}: ${roles.join(', ')}; the first ${expiry(own[0]!)}`,
        source: own[0]!.master.host?.source ?? '',
      };
    }),
  };
}

function endOf({ certificate }: Found): number {
  return Date.parse(certificate.validity?.notAfter ?? '');
}

function nodesOf(found: Pick<Found, 'master'>[]): string[] {
  return [...new Set(found.map(({ master }) => master.name))].toSorted();
}

function remedyFor({ cluster }: Observation) {
  return { runbook: 'ControlPlaneCertificates', target: cluster } as const;
}
