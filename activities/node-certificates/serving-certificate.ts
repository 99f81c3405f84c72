import { chooseServingRequest } from '../../domain/node-certificates/choice.ts';
import { failure } from '../failure.ts';
import type { Given } from './client-certificate.ts';
import { approve, ask, fittingRequests, isYounger, type Round } from './round.ts';

/** A kubelet that had to wait for its client certificate requests the serving certificate up to 36 s later. */
const WAIT_MS = 90_000;
const TAKES_SECONDS = 15;

/** Gets the node a serving certificate, unless it has one and requests no other. False if nothing was approved. */
export async function giveServingCertificate(
  round: Round,
  node: string,
  first: Given['look'],
): Promise<boolean> {
  const deadline = Date.now() + WAIT_MS;
  let look = first;
  let changed = false;
  for (;;) {
    const fitting = await fittingRequests(round, node, 'serving');
    const found = chooseServingRequest(fitting.filter((request) => isYounger(request, look)));
    if (found.choice === 'one' && !(look.serves && found.request.state === 'Approved')) {
      changed = (await approve(round, node, found.request, 'serving')) || changed;
      const known = look.servingSerial;
      look = await ask(round, node, { kind: 'serving', known, seconds: TAKES_SECONDS });
    }
    if (look.serves) return changed;
    if (Date.now() < deadline) continue;
    const why =
      found.choice === 'one'
        ? `CSR ${found.request.name} is approved, but its certificate is not in use`
        : 'the kubelet has not created a matching CSR';
    throw failure('PreconditionFailed', `${node}: no serving certificate after ${WAIT_MS / 1000} s: ${why}`);
  }
}
