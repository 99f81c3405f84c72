import { startByApi } from '../../../domain/cluster/kubelet/clocks.ts';
import { mismatchesOf } from '../../../domain/cluster/kubelet/csr.ts';
import { type CsrPredicate, nodeCommonName } from '../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../../domain/cluster/observation.ts';
import type { KubeletActs } from '../../../domain/kubelet-auth-recovery/acts.ts';
import type { NodeRef } from '../../../domain/run/acts.ts';
import { parseCsrs } from '../../cluster/parse-objects.ts';
import { type Reach, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { listClientCsrs } from '../../connections/objects/reads.ts';
import { failure } from '../../failure.ts';
import { lookAtNode } from '../observe-kubelet.ts';

export async function listRequests(api: Kubernetes): Promise<ClientCsr[]> {
  return parseCsrs(await listClientCsrs(api));
}

export async function recordCsrs(reach: Reach, { node }: NodeRef): ReturnType<KubeletActs['recordCsrs']> {
  const requests = await withApi(reach, listRequests);
  const own = requests.filter(({ commonName }) => commonName === nodeCommonName(node));
  return { uids: own.map(({ uid }) => uid), at: new Date().toISOString() };
}

/**
 * The kubelet holds the key only for its newest CSR, so CSRs from before it started are useless. If there are two later
 * ones, the newest cannot be determined.
 */
export async function noteWaitingRequest(
  reach: Reach,
  { node, csr }: NodeRef & { csr: CsrPredicate },
): ReturnType<KubeletActs['noteWaitingRequest']> {
  return await withApi(reach, async (api) => {
    const asked = Date.now();
    const [{ kubelet }, requests] = await Promise.all([
      lookAtNode(reach.lane, node, { signal: reach.signal }),
      listRequests(api),
    ]);
    const { startedAt } = kubelet.unit;
    if (startedAt === undefined) throw failure('PreconditionFailed', `the kubelet on ${node} is not running`);
    const own = requests.filter((request) => request.commonName === csr.commonName);
    const since = startByApi(kubelet, asked + api.clockOffsetMs());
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
