import { chooseClientCsr, type CsrChoice, isLive } from '../../domain/runbooks/node-certificates/choice.ts';
import { isSubmittedByNode, type KubeletCsr } from '../../domain/runbooks/node-certificates/predicate.ts';
import { notIssued } from '../cluster/kubelet/approve-csr.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure } from '../common/failure.ts';
import { readCsr } from '../connections/objects/reads.ts';
import { parseKubeletCsr } from './csrs.ts';
import { apiNow, type KubeletCertificateStatus, queryKubelet } from './query-node.ts';
import { approve, checkQuorum, isFromCurrentKubelet, matchingCsrs, type Round } from './round.ts';

const WAIT_FOR_CSR_MS = 30_000;
/** Anyone with the bootstrap credential can create a competing CSR, so wait to see whether one appears. */
const SETTLE_MS = 2000;
const PICKUP_SECONDS = 20;
/** The script waits up to a minute for the unit. */
const RESTART_MS = 80_000;

/** Gets the node a client certificate, unless it has one and is not requesting another. Throws if that is blocked. */
export async function ensureClientCertificate(
  round: Round,
  node: string,
): Promise<{ status: KubeletCertificateStatus; changed: boolean }> {
  let status = await queryRunningKubelet(round, node);
  let changed = false;
  const before = new Set<string>();
  for (const isLast of [false, true]) {
    const found = await findCsr(round, node, status, before);
    if (found.choice === 'one') {
      const { request } = found;
      if (status.hasClient && request.state === 'Approved') return { status, changed };
      changed = (await approve(round, node, request, 'client')) || changed;
      const known = status.clientSerial;
      status = await queryKubelet(round, node, { kind: 'client', known, seconds: PICKUP_SECONDS });
      if (!status.hasClient) await refuseUnsigned(round, request);
    }
    if (status.hasClient) return { status, changed };
    if (isLast) throw failure('PreconditionFailed', describeFailure(node, found));
    for (const { uid } of await round.requests.fresh()) before.add(uid);
    await restart(round, node, status.invocationId);
    status = await queryRunningKubelet(round, node);
    changed = true;
  }
  return { status, changed };
}

async function queryRunningKubelet(round: Round, node: string): Promise<KubeletCertificateStatus> {
  const status = await queryKubelet(round, node);
  if (Number.isNaN(status.since))
    throw failure(
      'PreconditionFailed',
      `${node}: the kubelet is not running, so it cannot request a certificate`,
    );
  if (status.cannotAsk === undefined) return status;
  // This kubelet cannot create a CSR, so any CSR in the node's name was created by someone else.
  const because = `the API server does not accept its bootstrap credential: ${status.cannotAsk}`;
  throw failure('PreconditionFailed', `${node}: the kubelet cannot request a certificate because ${because}`);
}

/**
 * Finds the CSR that the kubelet is waiting for, once it has remained the only match. A kubelet with a certificate uses
 * it to renew, so a CSR created with the bootstrap credential while the node is cut off comes from someone else.
 */
async function findCsr(
  round: Round,
  node: string,
  status: KubeletCertificateStatus,
  before: ReadonlySet<string>,
): Promise<CsrChoice<KubeletCsr>> {
  const deadline = Date.now() + WAIT_FOR_CSR_MS;
  for (;;) {
    const matching = await matchingCsrs(round, node, 'client');
    const recent = matching.filter(
      (request) =>
        !before.has(request.uid) &&
        isFromCurrentKubelet(request, status) &&
        (isSubmittedByNode(request) || !status.hasClient),
    );
    const found = chooseClientCsr(recent, () => true);
    if (found.choice === 'several') return found;
    if (found.choice === 'one') {
      const age = apiNow(round.api) - Date.parse(found.request.createdAt);
      // The clock of the API server that set the timestamp may be ahead by any amount.
      if (age >= SETTLE_MS || Date.now() >= deadline + SETTLE_MS) return found;
      continue;
    }
    const closed = recent.find((request) => !isLive(request));
    if (closed && !status.hasClient)
      throw failure('CsrDenied', `${node}: CSR ${closed.name} is ${closed.state}`);
    if (status.hasClient || Date.now() >= deadline) return found;
  }
}

async function refuseUnsigned({ api }: Round, { name }: KubeletCsr): Promise<void> {
  const csr = await readCsr(api, name);
  if (!csr) return;
  const { state, issued } = parseKubeletCsr(csr);
  if (state !== 'Approved' || issued) return;
  throw notIssued(name);
}

/** A restarted kubelet creates one new CSR, which can be distinguished from all earlier ones. */
async function restart(round: Round, node: string, invocationId: string): Promise<void> {
  const { access, runId, attempt } = round;
  await checkQuorum(round, node);
  const args = [String(attempt), invocationId];
  await runScript(access, { node, runId }, 'restart-waiting-kubelet.sh', args, { timeoutMs: RESTART_MS });
}

function describeFailure(node: string, found: CsrChoice<KubeletCsr>): string {
  if (found.choice === 'none') return `${node}: the kubelet has not created a CSR since it was restarted`;
  if (found.choice === 'one')
    return `${node}: CSR ${found.request.name} is approved, but the kubelet has not picked up the certificate`;
  const names = found.requests.map(({ name }) => name).slice(0, 5);
  return (
    `${node}: ${found.requests.length} CSRs were created after the kubelet restarted, but only one can be the kubelet's: ` +
    names.join(', ')
  );
}
