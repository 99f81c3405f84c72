import { isCause } from '../../diagnosis/causes.ts';
import type { Finding, FindingCode } from '../../diagnosis/finding.ts';

/** No certificate causes these, and expired ones hide them: etcd must run, and be queried, before they show. */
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

/** Why these masters cannot become healthy although their certificates are renewed. Its repair needs the renewal first. */
export function remainingEtcdFault(findings: Finding[], nodes: string[]): Finding | undefined {
  const own = findings.filter(({ node }) => node === undefined || nodes.includes(node));
  if (own.some(({ code }) => code === 'ControlPlaneCertificatesExpired')) return undefined;
  return own.find((one) => isCause(one) && etcdFaults.has(one.code));
}
