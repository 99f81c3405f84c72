import { chooseServingCsr } from '../../domain/runbooks/node-certificates/choice.ts';
import { failure } from '../failure.ts';
import { type KubeletCertificateStatus, queryKubelet } from './query-node.ts';
import { approve, isFromCurrentKubelet, matchingCsrs, type Round } from './round.ts';

/** A kubelet that had to wait for its client certificate requests the serving certificate up to 36 s later. */
const WAIT_MS = 90_000;
const PICKUP_SECONDS = 15;

/** Gets the node a serving certificate, unless it has one and requests no other. False if nothing was approved. */
export async function ensureServingCertificate(
  round: Round,
  node: string,
  first: KubeletCertificateStatus,
): Promise<boolean> {
  const deadline = Date.now() + WAIT_MS;
  let status = first;
  let changed = false;
  for (;;) {
    const matching = await matchingCsrs(round, node, 'serving');
    const found = chooseServingCsr(matching.filter((request) => isFromCurrentKubelet(request, status)));
    if (found.choice === 'one' && !(status.serves && found.request.state === 'Approved')) {
      changed = (await approve(round, node, found.request, 'serving')) || changed;
      const known = status.servingSerial;
      status = await queryKubelet(round, node, { kind: 'serving', known, seconds: PICKUP_SECONDS });
    }
    if (status.serves) return changed;
    if (Date.now() < deadline) continue;
    const why =
      found.choice === 'one'
        ? `CSR ${found.request.name} is approved, but its certificate is not in use`
        : 'the kubelet has not created a matching CSR';
    throw failure('PreconditionFailed', `${node}: no serving certificate after ${WAIT_MS / 1000} s: ${why}`);
  }
}
