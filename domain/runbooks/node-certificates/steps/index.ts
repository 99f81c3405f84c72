import { shortListOf } from '../../../text.ts';
import type { NodeCertificateStep } from '../context.ts';
import {
  approveMasters,
  approveWorkers,
  describeUnrecovered,
  longTimeouts,
  readWaitingNodes,
} from './approve.ts';

/** Allowed in addition to the soak time. A node becomes Ready within seconds of getting its client certificate. */
const readyTimeoutMs = 5 * 60_000;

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
  run: async (context) => {
    const { memory, soakMs, plan } = context;
    const nodes = [...memory.approved];
    if (nodes.length > 0)
      return await context.activities.proveNodesServe(
        { cluster: plan.cluster, nodes, soakMs, timeoutMs: soakMs + readyTimeoutMs },
        longTimeouts,
      );
    if (memory.unrecovered.size > 0)
      throw context.fail(describeUnrecovered(memory.unrecovered), 'NotYetHealthy');
    // The steps may have been skipped.
    const waiting = await readWaitingNodes(context);
    const { masters, workers } = plan.pins;
    const missed = [...masters, ...workers].filter((node) => waiting.has(node));
    if (missed.length > 0)
      throw context.fail(`still waiting for certificates: ${shortListOf(missed)}`, 'NotYetHealthy');
    const sentence = `no kubelet on ${plan.target} is still waiting for a certificate: the CSRs were approved outside this run`;
    return { changed: false, sentence, proofs: [sentence] };
  },
  retryFrom: { from: ['masters', 'workers'] },
  advice: () =>
    'Fix the reported error, then retry. The run rechecks which nodes are waiting and approves the remaining CSRs.',
};

/** Masters first: worker nodes cannot get certificates without them. */
export const certificateSteps: readonly NodeCertificateStep[] = [approveMasters, approveWorkers, verify];
