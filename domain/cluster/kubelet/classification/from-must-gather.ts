import type { MasterObservation, Observation } from '../../observation.ts';
import { valueOf } from '../../reading.ts';
import { apiUnreachableReason } from './api-connectivity.ts';
import type { Classification } from './classes.ts';

type Assessment = Pick<Classification, 'standing' | 'class' | 'fault' | 'sentence'>;

/**
 * Classifies a kubelet from a must-gather: its Node and, if collected, its log. The log includes past errors, so it is
 * only used to explain a Node that is not Ready.
 */
export function classifyFromMustGather(master: MasterObservation, observation: Observation): Assessment {
  const { name, node, kubeletLog } = master;
  const ready = valueOf(node)?.ready;
  if (ready === undefined || ready === 'True')
    return { standing: 'unknown', sentence: `the kubelet on ${name} was not inspected` };
  if (ready === 'Unknown' && hasRequestedCertificate(master, observation)) {
    const sentence = `the kubelet on ${name} has stopped reporting, and its CSR for a client certificate is pending approval`;
    return { standing: 'lost', class: 'csrPending', sentence };
  }
  const log = valueOf(kubeletLog);
  if (log && log.journal.anonymousForbidden + log.journal.csrRejected > 0) {
    const sentence = `the API server does not accept the credential of the kubelet on ${name}`;
    return { standing: 'lost', sentence };
  }
  const why = log && apiUnreachableReason(log);
  if (why !== undefined) {
    const sentence = `the kubelet on ${name} cannot reach the API server: ${why}`;
    return { standing: 'ailing', fault: 'cut-off', sentence };
  }
  const symptom = ready === 'Unknown' ? 'stopped posting node status' : 'reports that its Node is not Ready';
  return { standing: 'ailing', sentence: `the kubelet on ${name} ${symptom}` };
}

/** A kubelet without a credential cannot serve its log, so a CSR since its last report may be the only evidence. */
function hasRequestedCertificate(
  { name, node }: MasterObservation,
  { waitingRequests }: Observation,
): boolean {
  const lastReport = Date.parse(valueOf(node)?.heartbeatAt ?? '');
  return (valueOf(waitingRequests) ?? []).some(
    (csr) => csr.kind === 'client' && csr.node === name && Date.parse(csr.createdAt) > lastReport,
  );
}

/**
 * The nodes that an operator reports as not Ready, with the kubelet's reason. Parses messages such as
 * `node "a" not ready since 2023-11-03 16:28:43 +0000 UTC because KubeletNotReady (no CNI configuration file …)`.
 */
export function parseNotReadyNodes(message: string): { node: string; because: string }[] {
  const matches = message.matchAll(
    /node "([^"]+)" not ready since .*? because \w+ \((.*?)(?:\)(?=, node "|$)|$)/gs,
  );
  return [...matches].map(([, node = '', because = '']) => ({ node, because: because.trim() }));
}
