import { kubeletStartOnApiClock } from '../../../domain/cluster/kubelet/clocks.ts';
import { mismatchesOf } from '../../../domain/cluster/kubelet/csr.ts';
import { type CsrPredicate, nodeCommonName } from '../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../../domain/cluster/observation.ts';
import type { NodeRef } from '../../../domain/run/activities.ts';
import { parseCsrs } from '../../cluster/parse-objects.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { listClientCsrs } from '../../connections/objects/reads.ts';
import { failure } from '../../failure.ts';
import { observeNode } from '../observe-kubelet.ts';

export async function listParsedClientCsrs(api: Kubernetes): Promise<ClientCsr[]> {
  return parseCsrs(await listClientCsrs(api));
}

/** Returns the UIDs of the node's existing client CSRs, to distinguish them from the one after the restart. */
export async function recordCsrs(
  access: ClusterAccess,
  { node }: NodeRef,
): Promise<{ uids: string[]; at: string }> {
  const requests = await withApi(access, listParsedClientCsrs);
  const own = requests.filter(({ commonName }) => commonName === nodeCommonName(node));
  return { uids: own.map(({ uid }) => uid), at: new Date().toISOString() };
}

/**
 * The kubelet holds the key only for its newest CSR, so CSRs from before it started are useless. If there are two later
 * ones, the newest cannot be determined.
 */
export async function noteWaitingRequest(
  access: ClusterAccess,
  { node, csr }: NodeRef & { csr: CsrPredicate },
): Promise<{ before: string[]; startedAt: string }> {
  return await withApi(access, async (api) => {
    const requestedAt = Date.now();
    const [{ kubelet }, requests] = await Promise.all([
      observeNode(access.transport, node, { signal: access.signal }),
      listParsedClientCsrs(api),
    ]);
    const { startedAt } = kubelet.unit;
    if (startedAt === undefined) throw failure('PreconditionFailed', `the kubelet on ${node} is not running`);
    const own = requests.filter((request) => request.commonName === csr.commonName);
    const since = kubeletStartOnApiClock(kubelet, requestedAt + api.clockOffsetMs());
    const waiting = own.filter(
      (request) =>
        Date.parse(request.createdAt) >= since &&
        request.state !== 'Denied' &&
        mismatchesOf(request, csr).length === 0,
    );
    const [newest, ...more] = waiting;
    if (!newest) throw failure('CsrNotYetThere', `no CSR for ${node} since its kubelet started`);
    if (more.length > 0) {
      const names = waiting.map(({ name, uid }) => `${name} (${uid})`).join(', ');
      throw failure(
        'TwoMatchingCsrs',
        `${waiting.length} CSRs were created since the kubelet started: ${names}`,
      );
    }
    return { before: own.filter(({ uid }) => uid !== newest.uid).map(({ uid }) => uid), startedAt };
  });
}
