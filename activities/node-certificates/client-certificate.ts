import { type Choice, chooseClientRequest, isLive } from '../../domain/node-certificates/choice.ts';
import { isOwn, type KubeletRequest } from '../../domain/node-certificates/predicate.ts';
import { readCsr } from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import type { KubeletLook } from './ask-node.ts';
import { parseKubeletRequest } from './requests.ts';
import { apiNow, approve, ask, checkQuorum, fittingRequests, isYounger, type Round } from './round.ts';

const WAIT_FOR_REQUEST_MS = 30_000;
/** Anyone with the bootstrap credential can create a competing CSR, so wait to see whether one appears. */
const SETTLE_MS = 2000;
const TAKES_SECONDS = 20;
/** The script waits up to a minute for the unit. */
const RESTART_MS = 80_000;

export interface Given {
  look: KubeletLook;
  changed: boolean;
}

/** Gets the node a client certificate, unless it has one and is not requesting another. Throws if that is blocked. */
export async function giveClientCertificate(round: Round, node: string): Promise<Given> {
  let look = await askRunning(round, node);
  let changed = false;
  const before = new Set<string>();
  for (const isLast of [false, true]) {
    const found = await findRequest(round, node, look, before);
    if (found.choice === 'one') {
      const { request } = found;
      if (look.hasClient && request.state === 'Approved') return { look, changed };
      changed = (await approve(round, node, request, 'client')) || changed;
      const known = look.clientSerial;
      look = await ask(round, node, { kind: 'client', known, seconds: TAKES_SECONDS });
      if (!look.hasClient) await refuseUnsigned(round, request);
    }
    if (look.hasClient) return { look, changed };
    if (isLast) throw failure('PreconditionFailed', whyNone(node, found));
    for (const { uid } of await round.requests.fresh()) before.add(uid);
    await restart(round, node, look);
    look = await askRunning(round, node);
    changed = true;
  }
  return { look, changed };
}

async function askRunning(round: Round, node: string): Promise<KubeletLook> {
  const look = await ask(round, node);
  if (Number.isNaN(look.since))
    throw failure(
      'PreconditionFailed',
      `${node}: the kubelet is not running, so it cannot request a certificate`,
    );
  if (look.cannotAsk === undefined) return look;
  // In that case, any CSR in the node's name was created by someone else.
  const because = `the API server does not accept its bootstrap credential: ${look.cannotAsk}`;
  throw failure('PreconditionFailed', `${node}: the kubelet cannot request a certificate because ${because}`);
}

/**
 * Finds the CSR that the kubelet is waiting for, once it has remained the only match. A kubelet with a certificate uses
 * it to renew, so a CSR created with the bootstrap credential while the node is cut off comes from someone else.
 */
async function findRequest(
  round: Round,
  node: string,
  look: KubeletLook,
  before: ReadonlySet<string>,
): Promise<Choice<KubeletRequest>> {
  const deadline = Date.now() + WAIT_FOR_REQUEST_MS;
  for (;;) {
    const fitting = await fittingRequests(round, node, 'client');
    const young = fitting.filter(
      (request) =>
        !before.has(request.uid) && isYounger(request, look) && (isOwn(request) || !look.hasClient),
    );
    const found = chooseClientRequest(young, () => true);
    if (found.choice === 'several') return found;
    if (found.choice === 'one') {
      const age = apiNow(round) - Date.parse(found.request.createdAt);
      // The clock of the API server that set the timestamp may be ahead by any amount.
      if (age >= SETTLE_MS || Date.now() >= deadline + SETTLE_MS) return found;
      continue;
    }
    const closed = young.find((request) => !isLive(request));
    if (closed && !look.hasClient)
      throw failure('CsrDenied', `${node}: CSR ${closed.name} is ${closed.state}`);
    if (look.hasClient || Date.now() >= deadline) return found;
  }
}

async function refuseUnsigned({ api }: Round, { name }: KubeletRequest): Promise<void> {
  const csr = await readCsr(api, name);
  if (!csr) return;
  const { state, issued } = parseKubeletRequest(csr);
  if (state !== 'Approved' || issued) return;
  const sentence = `CSR ${name} is approved but not signed: check that the controller manager is running`;
  throw failure('CsrNotIssued', sentence);
}

/** A restarted kubelet creates one new CSR, which can be distinguished from all earlier ones. */
async function restart(round: Round, node: string, { invocationId }: KubeletLook): Promise<void> {
  const { reach, runId, attempt } = round;
  await checkQuorum(round, node);
  await reach.lane.run({
    node,
    runId,
    script: 'restart-waiting-kubelet.sh',
    args: [node, String(attempt), invocationId],
    timeoutMs: RESTART_MS,
    signal: reach.signal,
  });
}

function whyNone(node: string, found: Choice<KubeletRequest>): string {
  if (found.choice === 'none') return `${node}: the kubelet has not created a CSR since it was restarted`;
  if (found.choice === 'one')
    return `${node}: CSR ${found.request.name} is approved, but the kubelet has not picked up the certificate`;
  const names = found.requests.map(({ name }) => name).slice(0, 5);
  return (
    `${node}: ${found.requests.length} CSRs were created after the kubelet restarted, but only one can be the kubelet's: ` +
    names.join(', ')
  );
}
