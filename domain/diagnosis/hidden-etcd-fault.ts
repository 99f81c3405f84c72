import { isCause } from './causes/causes.ts';
import type { Finding, FindingCode } from './finding.ts';

/**
 * These faults can only be detected once etcd is started. Expired certificates or a broken kubelet therefore hide them,
 * but do not cause them.
 */
const etcdFaults = new Set<FindingCode>([
  'EtcdOutOfSpace',
  'EtcdDataUnreadable',
  'EtcdStartedEmpty',
  'EtcdSplit',
  'EtcdMemberDataLost',
  'EtcdMemberDataCorrupt',
  'EtcdMemberManifestBroken',
  'EtcdMemberNotRejoined',
]);

/** Why these masters cannot become healthy although their certificates and kubelets work again. */
export function remainingEtcdFault(findings: Finding[], nodes: string[]): Finding | undefined {
  const own = findings.filter(({ node }) => node === undefined || nodes.includes(node));
  if (own.some(({ code }) => code === 'ControlPlaneCertificatesExpired')) return undefined;
  return own.find((one) => isCause(one) && etcdFaults.has(one.code));
}
