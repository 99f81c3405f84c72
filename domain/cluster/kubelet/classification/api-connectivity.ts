import type { ApiFaults, JournalCounts } from '../../observation.ts';

/** In priority order: a DNS failure also causes timeouts, and so on. */
const reasons: [keyof ApiFaults, string][] = [
  ['dns', 'DNS resolution fails'],
  ['certificate', 'the server certificate is not trusted'],
  ['unroutable', 'there is no route to the server'],
  ['refused', 'the connection is refused'],
  ['timedOut', 'requests time out'],
  ['deadConnection', 'the kubelet is stuck on a dead connection'],
];

/**
 * Why a kubelet cannot reach the API server, according to its log; undefined if the log shows no such fault. Older
 * observations also count log lines about other servers, such as image registries.
 *
 * `nodeReachesApi`: the node just reached the API server with the kubelet's credential, so only the kubelet's own
 * connection can be at fault.
 */
export function apiUnreachableReason(
  { journal, apiFaults }: { journal: JournalCounts; apiFaults?: ApiFaults },
  nodeReachesApi: boolean,
): string | undefined {
  if (!apiFaults) {
    if (journal.serverCertificateUntrusted > 0) return 'the server certificate is not trusted';
    return journal.apiUnreachable > 0 ? 'the kubelet log shows no cause' : undefined;
  }
  if (nodeReachesApi)
    return apiFaults.deadConnection + apiFaults.timedOut > 0
      ? 'the node can, so the kubelet is stuck on a dead connection'
      : undefined;
  return reasons.find(([fault]) => apiFaults[fault] > 0)?.[1];
}
