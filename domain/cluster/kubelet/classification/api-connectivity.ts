import type { ApiFaults, JournalCounts } from '../../observation.ts';
import type { KubeletIdentity } from '../evidence.ts';

/** In priority order: a DNS failure also causes timeouts, and so on. */
const reasons: [keyof ApiFaults, string][] = [
  ['dns', 'DNS resolution fails'],
  ['certificate', 'the server certificate is not trusted'],
  ['unroutable', 'there is no route to the server'],
  ['refused', 'the connection is refused'],
  ['timedOut', 'requests time out'],
  ['deadConnection', 'the kubelet is stuck on a dead connection'],
];

/** How kubectl words the faults that it can tell apart. */
const kubectlErrors: [keyof ApiFaults, RegExp][] = [
  ['dns', /: lookup /],
  ['certificate', /x509: /],
  ['unroutable', /no route to host|is unreachable/],
  ['refused', /was refused|connection refused/],
];

/**
 * Why a kubelet cannot reach the API server, according to its log; undefined if the log shows no such fault. Older
 * observations also count log lines about other servers, such as image registries.
 *
 * `identity` is the result of a request that the node has just made with the kubelet's credential. If it succeeded, only
 * the kubelet's own connection can be at fault. If it failed, its error shows which of the logged faults is current.
 */
export function apiUnreachableReason(
  { journal, apiFaults }: { journal: JournalCounts; apiFaults?: ApiFaults },
  identity?: KubeletIdentity,
): string | undefined {
  if (!apiFaults) {
    if (journal.serverCertificateUntrusted > 0) return 'the server certificate is not trusted';
    return journal.apiUnreachable > 0 ? 'the kubelet log shows no cause' : undefined;
  }
  if (identity?.accepted === 'yes')
    return apiFaults.deadConnection + apiFaults.timedOut > 0
      ? 'the node can, so the kubelet is stuck on a dead connection'
      : undefined;
  const logged = reasons.filter(([fault]) => apiFaults[fault] > 0);
  const current = kubectlErrors.find(([, error]) => error.test(identity?.detail ?? ''))?.[0];
  return (logged.find(([fault]) => fault === current) ?? logged[0])?.[1];
}
