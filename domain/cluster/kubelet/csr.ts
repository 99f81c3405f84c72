import type { ClientCsr } from '../observation.ts';
import { clientSigner, type CsrPredicate } from './names.ts';

/** The CSR that the kubelet submitted after the restart. If there are several candidates, none is approved. */
export type CsrMatch =
  | { match: 'none'; closed: ClientCsr[] }
  | { match: 'one'; csr: ClientCsr }
  | { match: 'several'; csrs: ClientCsr[] };

/** The criteria the CSR must match, plus the UIDs of all CSRs that existed before the restart. */
export type CsrQuery = CsrPredicate & { before: string[] };

/**
 * A CSR is newer than the restart if its UID did not exist before. Creation time is not enough: the kubelet waits only
 * for its newest CSR, so a certificate for an older one is useless.
 *
 * An already approved CSR matches, because the response to cpr's own approval may have been lost. A denied or failed
 * CSR is returned in `closed`, so that the caller can report why the kubelet is still waiting.
 */
export function matchCsr(csrs: ClientCsr[], query: CsrQuery): CsrMatch {
  const matching = csrs.filter(
    (csr) => !query.before.includes(csr.uid) && mismatchesOf(csr, query).length === 0,
  );
  const candidates = matching.filter((csr) => csr.state === 'Pending' || csr.state === 'Approved');
  const [first] = candidates;
  if (!first) return { match: 'none', closed: matching };
  if (candidates.length > 1) return { match: 'several', csrs: candidates };
  return { match: 'one', csr: first };
}

/** Describes how a CSR differs from the approved criteria. Empty if it matches. */
export function mismatchesOf(csr: ClientCsr, predicate: CsrPredicate): string[] {
  const mismatches: string[] = [];
  if (csr.signerName !== clientSigner) mismatches.push(`signer ${csr.signerName}`);
  if (csr.requester !== predicate.requester) mismatches.push(`requester ${csr.requester}`);
  if (csr.commonName !== predicate.commonName) mismatches.push(`common name ${csr.commonName}`);
  if (!sameSet(csr.organizations, predicate.organizations)) {
    mismatches.push(`organizations ${csr.organizations.join(', ') || 'none'}`);
  }
  if (csr.hasSubjectAlternativeNames) mismatches.push('subject alternative names');
  const usages = csr.usages.filter((usage) => !predicate.usages.includes(usage));
  if (usages.length > 0) mismatches.push(`usages ${usages.join(', ')}`);
  const absent = requiredUsages.filter((usage) => !csr.usages.includes(usage));
  if (absent.length > 0) mismatches.push(`missing usage ${absent.join(', ')}`);
  return mismatches;
}

const requiredUsages = ['digital signature', 'client auth'];

function sameSet(left: string[], right: string[]): boolean {
  return (
    left.length === right.length &&
    left.every((one) => right.includes(one)) &&
    new Set(left).size === left.length
  );
}
