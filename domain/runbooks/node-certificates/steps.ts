import { bootstrapRequester, clientSigner, servingSigner } from '../../cluster/kubelet/names.ts';
import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { Change } from '../../run/plan.ts';
import type { Step } from '../../run/step.ts';
import { listOf, shortListOf } from '../../text.ts';
import type { NodeCertificatePlanInput } from './parameters.ts';

export type CertificateStepId = 'masters' | 'workers' | 'verify';

type NodeCertificateStep = Step<NodeCertificatePlanInput, CertificateStepId>;

export const abortMeans = 'issued certificates stay valid, and no further CSRs are approved';

/** The scripts that inspect a node's kubelet and restart it. */
const scripts = {
  script: 'restart-waiting-kubelet.sh',
  alsoRuns: ['await-certificate.sh', 'observe-kubelet.sh'],
} as const;

const approveMasters: NodeCertificateStep = {
  id: 'masters',
  title: 'Approve CSRs for masters',
  when: ({ pins: params }) => params.masters.length > 0,
  text: ({ pins: params }) => {
    const { masters } = params;
    return {
      sentence: `Approve CSRs for masters, one at a time: ${theKubelets(masters)} on ${listOf(masters)}`,
      changes: changesOn(listOf(masters), params),
      risk: 'irreversible',
      pointOfNoReturn: true,
      proof:
        masters.length === 1
          ? 'etcd is available, and the kubelet has picked up its certificates'
          : 'each kubelet has picked up its certificates; a majority of etcd members is healthy before each master',
      skipMeans: 'masters that are still waiting get no certificates',
    };
  },
  ...scripts,
};

/** Low enough not to overload the API server. */
export const workerConcurrency = 10;

const approveWorkers: NodeCertificateStep = {
  id: 'workers',
  title: 'Approve CSRs for worker nodes',
  when: ({ pins: params }) => params.workers.length > 0,
  text: ({ pins: params }) => {
    const { masters, workers } = params;
    const batches = workers.length === 1 ? '' : `, ${workerConcurrency} at a time`;
    return {
      sentence: `Approve CSRs for worker nodes${batches}: ${theKubelets(workers)} on ${shortListOf(workers)}`,
      changes: masters.length === 0 ? changesOn(shortListOf(workers), params) : sameAsMasters,
      risk: 'irreversible',
      ...(masters.length === 0 ? { pointOfNoReturn: true as const } : {}),
      proof: 'each kubelet has picked up its certificates',
      skipMeans: 'worker nodes that are still waiting get no certificates',
    };
  },
  ...scripts,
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

export function describeApprovals(tried: string[], left: ReadonlyMap<string, string>): string {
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
  if (others.length > 0) reasons.push(`also ${others.join(', ')}`);
  return `Still without certificates: ${reasons.join('; ')}.`;
}

const verify: NodeCertificateStep = {
  id: 'verify',
  title: 'Verify that the nodes are Ready',
  text: () => ({
    sentence: 'Verify that the nodes that received certificates are Ready and serving, and stay that way',
    proof: 'each node is Ready and presents a serving certificate for the soak time',
    skipMeans: 'the nodes have their certificates, but you must check manually that they stay Ready',
  }),
  script: 'await-certificate.sh',
  verifies: true,
  advice: () =>
    'Fix the reported error, then retry. The run rechecks which nodes are waiting and approves the remaining CSRs.',
};

/** Masters first: worker nodes cannot get certificates without them. */
export const certificateSteps: readonly NodeCertificateStep[] = [approveMasters, approveWorkers, verify];

export function approvedElsewhere(target: string): ActivityResult {
  const sentence = `no kubelet on ${target} is still waiting for a certificate: the CSRs were approved outside this run`;
  return { changed: false, sentence, proofs: [sentence] };
}

function theKubelets(nodes: string[]): string {
  return nodes.length === 1 ? 'the kubelet' : 'the kubelets';
}
