import type { ControlPlaneCertificate } from './host.ts';
import type { Component } from './programs.ts';

/** The certificates that `kubeadm certs renew` knows, by its names, with the CA that signs each. */
export const signerOf: Readonly<Record<string, string>> = {
  apiserver: 'ca',
  'apiserver-kubelet-client': 'ca',
  'apiserver-etcd-client': 'etcd-ca',
  'front-proxy-client': 'front-proxy-ca',
  'etcd-server': 'etcd-ca',
  'etcd-peer': 'etcd-ca',
  'etcd-healthcheck-client': 'etcd-ca',
  'controller-manager.conf': 'ca',
  'scheduler.conf': 'ca',
  'admin.conf': 'ca',
  'super-admin.conf': 'ca',
};

/** None of kubeadm's components uses these certificates. A renewal detects other static pods that use them. */
const administratorCertificates = new Set(['admin.conf', 'super-admin.conf', 'etcd-healthcheck-client']);

export const dayMs = 86_400_000;
export const warningDays = 30;

export function isRenewable({ role = '' }: ControlPlaneCertificate): boolean {
  return Object.hasOwn(signerOf, role);
}

export function isCa({ role }: ControlPlaneCertificate): boolean {
  return Object.values(signerOf).some((signer) => signer === role);
}

export function isKubelets({ role }: ControlPlaneCertificate): boolean {
  return role === 'kubelet';
}

export function isInUse({ role }: ControlPlaneCertificate): boolean {
  return role !== undefined && !administratorCertificates.has(role);
}

/** Whether the kubelet's certificate is missing or cannot be parsed. False if no kubeadm certificates were read. */
export function lacksKubeletCertificate(certificates: readonly ControlPlaneCertificate[]): boolean {
  return certificates.some(isRenewable) && !certificates.some((one) => isKubelets(one) && one.validity);
}

/** False if the certificate cannot be parsed. */
export function endsBefore({ validity }: ControlPlaneCertificate, ms: number): boolean {
  return validity !== undefined && Date.parse(validity.notAfter) < ms;
}

/**
 * Whether a certificate needs renewal. A kubelet rotates its own certificate within 90% of its lifetime, so that one is
 * due only in the last 10%, which may be shorter than the warning period.
 */
export function isDue(certificate: ControlPlaneCertificate, nowMs: number, days = warningDays): boolean {
  const { validity } = certificate;
  if (isRenewable(certificate)) return endsBefore(certificate, nowMs + days * dayMs);
  if (!isKubelets(certificate) || !validity) return false;
  const lifetimeMs = Date.parse(validity.notAfter) - Date.parse(validity.notBefore);
  return endsBefore(certificate, nowMs + Math.min(lifetimeMs / 10, warningDays * dayMs));
}

const readOnceBy: Readonly<Record<string, Component>> = {
  'controller-manager.conf': 'kube-controller-manager',
  'scheduler.conf': 'kube-scheduler',
};

/**
 * The kubeconfigs that changed after their component started. It keeps the old certificate in memory, so after a
 * renewal without a restart, the files look valid and the cluster still fails on the old date.
 */
export function notLoaded(
  certificates: readonly ControlPlaneCertificate[],
  startedAt: (component: Component) => string | undefined,
): { certificate: ControlPlaneCertificate; component: Component }[] {
  return certificates.flatMap((certificate) => {
    const component = readOnceBy[certificate.role ?? ''];
    if (component === undefined) return [];
    const isOutdated = Date.parse(certificate.modifiedAt ?? '') > Date.parse(startedAt(component) ?? '');
    return isOutdated ? [{ certificate, component }] : [];
  });
}
