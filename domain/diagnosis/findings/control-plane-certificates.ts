import type { ControlPlaneCertificate } from '../../cluster/host.ts';
import { isCa } from '../../cluster/kubeadm-certificates.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { formatDuration } from '../../text.ts';
import type { FindingDefinition } from '../definition.ts';

export const controlPlaneCertificateFindings = {
  ControlPlaneCertificateInvalid: {
    headline: ['control plane certificates are invalid', 'control plane certificates expire soon'],
    causedBy: ['ClockSkew', 'ClusterWasOff', 'EtcdMemberCertificateBroken'],
    find: ({ observation }) => {
      const all = certificatesIn(observation).flatMap(({ certificate, node, source }) => {
        const problem = problemOf(certificate, Date.parse(observation.at));
        return problem
          ? { name: certificate.name, node, source, isInvalid: problem.isInvalid, text: problem.text }
          : [];
      });
      const invalid = all.filter(({ isInvalid }) => isInvalid);
      const found = invalid.length > 0 ? invalid : all;
      const [first] = found;
      if (!first) return undefined;
      const { node, name, text, isInvalid } = first;
      const more =
        found.length === 1
          ? ''
          : `, and ${found.length - 1} more ${isInvalid ? 'cannot be used' : 'will expire soon'}`;
      return {
        severity: isInvalid ? 'critical' : 'warning',
        ...(node !== undefined && found.every((one) => one.node === node) && { node }),
        sentence: `the certificate ${name}${node === undefined ? '' : ` on ${node}`} ${text}${more}`,
        evidence: all.slice(0, 20).map((one) => ({ fact: `${one.name} ${one.text}`, source: one.source })),
        ...(node === undefined
          ? { commands: ['oc get csr', 'oc get clusteroperators kube-apiserver'] }
          : { commands: [`sudo openssl x509 -noout -dates -in ${name}`], commandsOn: node }),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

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
  // `certificate-renewal.ts` reports the expiry of those that a runbook renews.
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
