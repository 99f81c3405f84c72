import { bootstrapRequester, clientSigner, servingSigner } from '../../cluster/kubelet/names.ts';
import type { ActResult } from '../../run/acts.ts';
import type { Change } from '../../run/plan.ts';
import type { Takes } from '../../run/stage.ts';
import { listOf, shortListOf } from '../../text.ts';
import type { NodeCertificateStage, NodeCertificateStep } from '../stage.ts';

/** The scripts that inspect a node's kubelet and restart it. */
const scripts = {
  script: 'restart-waiting-kubelet.sh',
  alsoRuns: ['await-certificate.sh', 'observe-kubelet.sh'],
};

export const approveMasters: NodeCertificateStep = {
  id: 'masters',
  title: 'Approve CSRs for masters',
  needed: ({ pins }) => pins.masters.length > 0,
  text: ({ pins: { masters } }) => ({
    sentence: `Approve CSRs for masters, one at a time: the kubelet${masters.length === 1 ? '' : 's'} on ${listOf(masters)}`,
    changes: changesOn(listOf(masters)),
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof:
      'each kubelet has picked up its certificates; a majority of etcd members is healthy before each master',
    skipMeans: 'masters that are still waiting get no certificates',
  }),
  ...scripts,
  act: (stage) => approveAmong(stage, stage.plan.pins.masters, { inOneAct: 1, atOnce: 1 }),
};

/** Low enough not to overload the API server. */
const workersAtOnce = 10;

export const approveWorkers: NodeCertificateStep = {
  id: 'workers',
  title: 'Approve CSRs for worker nodes',
  needed: ({ pins }) => pins.workers.length > 0,
  text: ({ pins: { masters, workers } }) => ({
    sentence: `Approve CSRs for worker nodes${workers.length === 1 ? '' : `, ${workersAtOnce} at a time`}: the kubelet${workers.length === 1 ? '' : 's'} on ${shortListOf(workers)}`,
    changes: masters.length === 0 ? changesOn(shortListOf(workers)) : asForMasters,
    risk: 'irreversible',
    ...(masters.length === 0 ? { pointOfNoReturn: true as const } : {}),
    proof: 'each kubelet has picked up its certificates',
    skipMeans: 'worker nodes that are still waiting get no certificates',
  }),
  ...scripts,
  act: (stage) => approveAmong(stage, stage.plan.pins.workers, { inOneAct: 50, atOnce: workersAtOnce }),
};

/** The criteria that approvers approve instead of a list of CSRs. */
function changesOn(nodes: string): Change[] {
  const subject = 'O=system:nodes, CN=system:node:<its node>';
  return [
    {
      what: `CertificateSigningRequest for ${clientSigner}, for each of ${nodes} that is waiting for a client certificate: requester ${bootstrapRequester} or the node itself, ${subject}, usage client auth, no subject alternative names, created after the kubelet started`,
      from: 'Pending',
      to: 'Approved, if it is the only one',
    },
    {
      what: 'kubelet.service, on nodes with several matching CSRs',
      from: 'running, without a certificate',
      to: 'restarted, then the single new CSR is approved; if there are two, neither is',
    },
    {
      what: `CertificateSigningRequest for ${servingSigner}: requester the node itself, ${subject}, usage server auth, only names and addresses that belong to its Node and to no other`,
      from: 'Pending',
      to: 'Approved (the newest CSR of each node)',
    },
  ];
}

const asForMasters: Change = {
  what: 'CertificateSigningRequests of these nodes, and kubelet.service on nodes with several CSRs',
  from: 'Pending',
  to: 'Approved, under the same conditions as for the masters',
};

/** A dead cpr worker is detected within seconds, so this only covers the work: minutes per kubelet restart. */
const patient: Takes = { startToCloseTimeout: '60m', scheduleToCloseTimeout: '3h' };

/**
 * Approves CSRs for the nodes that are waiting now, then rechecks, since more may have started. Each node is tried
 * once, so the loop ends, and a failure on one does not block the rest. Pause and abort take effect between
 * activities, so each activity handles only a batch of nodes.
 */
async function approveAmong(
  stage: NodeCertificateStage,
  pinned: readonly string[],
  { inOneAct, atOnce }: { inOneAct: number; atOnce: number },
): Promise<ActResult> {
  const { memory, plan } = stage;
  const { cluster, pins } = plan;
  const tried = new Set<string>();
  let changed = false;
  for (const node of pinned) memory.left.delete(node);
  for (;;) {
    const waiting = await waitingNow(stage);
    const nodes = pinned.filter((node) => waiting.has(node) && !tried.has(node)).slice(0, inOneAct);
    if (nodes.length === 0) break;
    const { runId, scripts: approved } = pins;
    const attempt = memory.attempt + 1;
    // Recorded first: an activity that fails midway has approved some nodes, and those must be verified too.
    for (const node of nodes) {
      tried.add(node);
      memory.helped.add(node);
    }
    const report = await stage.beyondReturn(() => {
      memory.attempt = attempt;
      return stage.do.approveNodes({ cluster, runId, scripts: approved, nodes, atOnce, attempt }, patient);
    }, 'issued certificates stay valid, and no further CSRs are approved');
    changed ||= report.changed;
    for (const { node, because } of report.left) {
      memory.helped.delete(node);
      memory.left.set(node, because);
    }
  }
  stage.keep('left', memory.left.size === 0 ? undefined : leftSentence(memory.left));
  return { changed, sentence: sentenceFor([...tried], memory.left) };
}

export async function waitingNow(stage: NodeCertificateStage): Promise<Set<string>> {
  const { cluster } = stage.plan;
  const { nodes } = await stage.unpaused(() =>
    stage.do.readAwaitedCertificates({ cluster }, { note: 'list waiting nodes' }),
  );
  if (!nodes.known) throw stage.fail(`could not determine which nodes are waiting: ${nodes.why}`);
  return new Set(
    nodes.value.flatMap(({ name, pending }) => (pending.client + pending.serving > 0 ? name : [])),
  );
}

function sentenceFor(tried: string[], left: ReadonlyMap<string, string>): string {
  if (tried.length === 0) return 'None of these nodes is waiting for a certificate.';
  const helped = tried.filter((node) => !left.has(node));
  const missed = tried.filter((node) => left.has(node));
  const got = helped.length === 1 ? 'its' : 'their';
  return [
    helped.length > 0 ? `${shortListOf(helped)} received ${got} certificates.` : '',
    missed.length > 0 ? `Manual attention needed: ${shortListOf(missed)}.` : '',
  ]
    .filter((part) => part !== '')
    .join(' ');
}

const reasonsShown = 5;

export function leftSentence(left: ReadonlyMap<string, string>): string {
  const all = [...left];
  // The activity's reason often includes the node name already.
  const reasons = all
    .slice(0, reasonsShown)
    .map(([node, because]) => (because.includes(node) ? because : `${node}: ${because}`));
  const others = all.slice(reasonsShown).map(([node]) => node);
  return `Still without certificates: ${[...reasons, ...(others.length > 0 ? [`also ${others.join(', ')}`] : [])].join('; ')}.`;
}
