import { classify } from '../../cluster/kubelet/classification/classify.ts';
import type { ClientCertificate } from '../../cluster/kubelet/evidence.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { checkSigner } from '../../run/preflight/masters.ts';

/** The follow-up a node still needs after its recovery, based on the latest observation. */
export interface FollowUpStatus {
  /**
   * `waiting`: nothing can be done or determined now. `owed`: the node has cluster-admin, which can be removed now.
   * `watching`: it has its own certificate but has not rotated it yet. `paid`: it has, and the follow-up is complete.
   */
  state: 'waiting' | 'owed' | 'watching' | 'paid';
  /** One sentence. */
  because: string;
  /** Set once the node has its own certificate. */
  certificate?: WatchedCertificate;
  /** No renewal is expected before this, ISO 8601. */
  notBefore?: string;
}

export interface WatchedCertificate {
  serial: string;
  /** ISO 8601. */
  notAfter: string;
}

/** A kubelet rotates its certificate at a random point between 70% and 90% of its lifetime. */
const earliestRenewalFraction = 0.7;

/** `first` is the first certificate observed with the node's own identity; a different one indicates rotation. */
export function assessFollowUp(
  observation: Observation,
  node: string,
  first?: WatchedCertificate,
): FollowUpStatus {
  const master = observation.masters.find(({ name }) => name === node);
  const kubelet = master && valueOf(master.kubelet);
  if (!kubelet) return { state: 'waiting', because: `${node} could not be inspected` };
  const { standing, class: kind, sentence } = classify(master, observation);
  if (kind === 'wrongIdentity') {
    const why =
      checkSigner({ observation })?.because ??
      // Two masters that cannot authenticate must not wait for each other.
      (standing === 'lost' ? undefined : describeOtherFailedMasters(observation, node));
    return why === undefined
      ? { state: 'owed', because: sentence }
      : { state: 'waiting', because: `${sentence}; ${why}` };
  }
  const { clientCertificate: certificate } = kubelet;
  return standing === 'healthy' && certificate.state === 'present'
    ? assessRenewal(node, certificate, first)
    : { state: 'waiting', because: sentence };
}

function assessRenewal(
  node: string,
  { serial, notBefore, notAfter }: Extract<ClientCertificate, { state: 'present' }>,
  first: WatchedCertificate | undefined,
): FollowUpStatus {
  const certificate = { serial, notAfter };
  const watching = (what: string): FollowUpStatus => ({
    state: 'watching',
    because: `${node} ${what}; its first certificate rotation has not been observed yet`,
    certificate,
    notBefore: earliestRenewal(notBefore, notAfter),
  });
  if (first === undefined || first.serial === serial) return watching('has its own identity');
  if (!(Date.parse(notBefore) < Date.parse(first.notAfter)))
    return watching('has a new certificate, but it was issued after the previous one expired');
  // With a canonical kubeconfig and no other credential on the node, only the kubelet can have requested it.
  return {
    state: 'paid',
    because: `${node} rotated its certificate automatically: serial ${serial}`,
    certificate,
  };
}

function earliestRenewal(notBefore: string, notAfter: string): string {
  const begin = Date.parse(notBefore);
  return new Date(begin + (Date.parse(notAfter) - begin) * earliestRenewalFraction).toISOString();
}

/** Masters are recovered one at a time, so a master that still works goes last. */
function describeOtherFailedMasters(observation: Observation, node: string): string | undefined {
  const lost = observation.masters
    .filter(({ name }) => name !== node)
    .map((master) => classify(master, observation))
    .filter(({ standing }) => standing === 'lost');
  if (lost.length === 0) return undefined;
  return `${lost.map((one) => one.node).join(' and ')} cannot authenticate at all and must be recovered first`;
}

/** One follow-up workflow per node, even after several recoveries. */
export function followUpWorkflowId(cluster: string, node: string): string {
  return `follow-up/${cluster}/${node}`;
}

export function followUpNote(workflowId: string, node: string): string {
  return `Workflow ${workflowId} watches ${node} and finishes when the kubelet has rotated its certificate. To stop it earlier: temporal workflow cancel --workflow-id ${workflowId}`;
}
