import { bootstrapRequester, clientSigner, servingSigner } from '../../../cluster/kubelet/names.ts';
import { platformOf } from '../../../platform/index.ts';
import type { OnPlatform } from '../../../platform/platform.ts';
import type { ActivityResult } from '../../../run/activities.ts';
import type { StepTimeouts } from '../../../run/context.ts';
import type { Change } from '../../../run/plan.ts';
import { listOf, shortListOf } from '../../../text.ts';
import type { NodeCertificateContext, NodeCertificateStep } from '../context.ts';
import { isWaiting } from '../observation.ts';

/** The scripts that inspect a node's kubelet and restart it. */
const scripts = {
  script: 'restart-waiting-kubelet.sh',
  alsoRuns: ['await-certificate.sh', 'observe-kubelet.sh'],
} as const;

export const approveMasters: NodeCertificateStep = {
  id: 'masters',
  title: 'Approve CSRs for masters',
  when: ({ pins }) => pins.masters.length > 0,
  text: ({ pins, pins: { masters } }) => ({
    sentence: `Approve CSRs for masters, one at a time: the kubelet${masters.length === 1 ? '' : 's'} on ${listOf(masters)}`,
    changes: changesOn(listOf(masters), pins),
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof:
      masters.length === 1
        ? 'etcd is available, and the kubelet has picked up its certificates'
        : 'each kubelet has picked up its certificates; a majority of etcd members is healthy before each master',
    skipMeans: 'masters that are still waiting get no certificates',
  }),
  ...scripts,
  run: (context) => approveInBatches(context, context.plan.pins.masters, { batchSize: 1, atOnce: 1 }),
};

/** Low enough not to overload the API server. */
const workerConcurrency = 10;

export const approveWorkers: NodeCertificateStep = {
  id: 'workers',
  title: 'Approve CSRs for worker nodes',
  when: ({ pins }) => pins.workers.length > 0,
  text: ({ pins, pins: { masters, workers } }) => ({
    sentence: `Approve CSRs for worker nodes${workers.length === 1 ? '' : `, ${workerConcurrency} at a time`}: the kubelet${workers.length === 1 ? '' : 's'} on ${shortListOf(workers)}`,
    changes: masters.length === 0 ? changesOn(shortListOf(workers), pins) : sameAsMasters,
    risk: 'irreversible',
    ...(masters.length === 0 ? { pointOfNoReturn: true as const } : {}),
    proof: 'each kubelet has picked up its certificates',
    skipMeans: 'worker nodes that are still waiting get no certificates',
  }),
  ...scripts,
  run: (context) =>
    approveInBatches(context, context.plan.pins.workers, { batchSize: 50, atOnce: workerConcurrency }),
};

/** The criteria that approvers approve instead of a list of CSRs. */
function changesOn(nodes: string, on: OnPlatform): Change[] {
  const bootstrapper = platformOf(on).credentials.keepsBootstrapKubeconfig ? `${bootstrapRequester} or ` : '';
  const subject = 'O=system:nodes, CN=system:node:<its node>';
  return [
    {
      what: `CertificateSigningRequest for ${clientSigner}, for each of ${nodes} that is waiting for a client certificate: requester ${bootstrapper}the node itself, ${subject}, usage client auth, no subject alternative names, created after the kubelet started`,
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

const sameAsMasters: Change = {
  what: 'CertificateSigningRequests of these nodes, and kubelet.service on nodes with several CSRs',
  from: 'Pending',
  to: 'Approved, under the same conditions as for the masters',
};

/** A dead cpr worker is detected within seconds, so this only covers the work: minutes per kubelet restart. */
export const longTimeouts: StepTimeouts = { startToCloseTimeout: '60m', scheduleToCloseTimeout: '3h' };

/**
 * Approves CSRs for the nodes that are waiting now, then rechecks, since more may have started. Each node is tried
 * once, so the loop ends, and a failure on one does not block the rest. Pause and abort take effect between
 * activities, so each activity handles only a batch of nodes.
 */
async function approveInBatches(
  context: NodeCertificateContext,
  plannedNodes: readonly string[],
  { batchSize, atOnce }: { batchSize: number; atOnce: number },
): Promise<ActivityResult> {
  const { memory, plan } = context;
  const { cluster, pins } = plan;
  const tried = new Set<string>();
  let changed = false;
  for (const node of plannedNodes) memory.unrecovered.delete(node);
  for (;;) {
    const waiting = await readWaitingNodes(context);
    const nodes = plannedNodes.filter((node) => waiting.has(node) && !tried.has(node)).slice(0, batchSize);
    if (nodes.length === 0) break;
    const { runId, scripts: approved } = pins;
    const attempt = memory.attempt + 1;
    // Recorded first: an activity that fails midway has approved some nodes, and those must be verified too.
    for (const node of nodes) {
      tried.add(node);
      memory.approved.add(node);
    }
    const report = await context.pastPointOfNoReturn(() => {
      memory.attempt = attempt;
      return context.activities.approveNodes(
        { cluster, runId, scripts: approved, nodes, atOnce, attempt },
        longTimeouts,
      );
    }, 'issued certificates stay valid, and no further CSRs are approved');
    changed ||= report.changed;
    for (const { node, because } of report.left) {
      memory.approved.delete(node);
      memory.unrecovered.set(node, because);
    }
  }
  context.keep('left', memory.unrecovered.size === 0 ? undefined : describeUnrecovered(memory.unrecovered));
  return { changed, sentence: describeResult([...tried], memory.unrecovered) };
}

export async function readWaitingNodes(context: NodeCertificateContext): Promise<Set<string>> {
  const { cluster } = context.plan;
  const { nodes } = await context.recheckAfterPause(() =>
    context.activities.readAwaitedCertificates({ cluster }, { note: 'list waiting nodes' }),
  );
  if (!nodes.known) throw context.fail(`could not determine which nodes are waiting: ${nodes.why}`);
  return new Set(nodes.value.filter(isWaiting).map(({ name }) => name));
}

function describeResult(tried: string[], left: ReadonlyMap<string, string>): string {
  if (tried.length === 0) return 'None of these nodes is waiting for a certificate.';
  const helped = tried.filter((node) => !left.has(node));
  const missed = tried.filter((node) => left.has(node));
  const possessive = helped.length === 1 ? 'its' : 'their';
  return [
    ...(helped.length > 0 ? [`${shortListOf(helped)} received ${possessive} certificates.`] : []),
    ...(missed.length > 0 ? [`Manual attention needed: ${shortListOf(missed)}.`] : []),
  ].join(' ');
}

const maxReasonsShown = 5;

export function describeUnrecovered(left: ReadonlyMap<string, string>): string {
  const all = [...left];
  // The activity's reason often includes the node name already.
  const reasons = all
    .slice(0, maxReasonsShown)
    .map(([node, because]) => (because.includes(node) ? because : `${node}: ${because}`));
  const others = all.slice(maxReasonsShown).map(([node]) => node);
  return `Still without certificates: ${[...reasons, ...(others.length > 0 ? [`also ${others.join(', ')}`] : [])].join('; ')}.`;
}
