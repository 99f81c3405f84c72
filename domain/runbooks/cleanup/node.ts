import { classify } from '../../cluster/kubelet/classification/classify.ts';
import { type Leftovers, leftoversOn, runFacts } from '../../cluster/kubelet/leftovers.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { checkEndpoint } from '../../run/preflight/endpoint.ts';
import { checkBootstrapSecret, type Situation } from '../../run/preflight/masters.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { type Refuse, wait, type Wait } from '../../run/verdict.ts';
import type { LeftoverBootstrap } from './parameters.ts';
import { refuse, refuseFor } from './refusals.ts';

export interface NodeDecision extends DecisionInput {
  /** IDs of the recoveries that are running in Temporal, possibly including this one. */
  open: string[];
}

interface Candidate {
  master: MasterObservation;
  left: Leftovers;
}

export interface NodeCleanup extends Candidate {
  kind: 'tidying';
  bootstrap?: LeftoverBootstrap;
}

/**
 * Decides whether a terminated run's leftovers on a node can be cleaned up. Checks, in order:
 *
 * 1. The named node is in the inventory (`UnknownNode`). If none is named, exactly one has leftovers (`NothingLeft`,
 *    `SeveralNodesWithLeftovers`) and all others were inspected (`EvidenceIncomplete`).
 * 2. The node has leftovers (`NothingLeft`) that belong to no open run (`RunStillOpen`). A running script is awaited.
 * 3. The node is healthy (`RecoveryNeededFirst`). Otherwise the next recovery needs or replaces the leftovers.
 * 4. For a long-lived bootstrap kubeconfig: the server and CA are unambiguous (`EndpointMismatch`) and the secret
 *    exists (`BootstrapSecretMissing`).
 */
export function evaluateNode(decision: NodeDecision): NodeCleanup | Refuse | Wait {
  const { observation } = decision;
  const chosen = chooseNode(decision);
  if ('kind' in chosen) return chosen;
  if (chosen.left.lockHeld)
    return wait('NodeLocked', `a cpr script is running or hung on ${chosen.master.name}`, evidenceOf(chosen));
  return (
    noLeftoversRefusal(chosen, decision) ??
    healthRefusal(chosen, observation) ??
    planNodeCleanup(chosen, decision)
  );
}

function chooseNode({ observation, request, open, runId }: NodeDecision): Candidate | Refuse {
  const { cluster, masters } = observation;
  const others = open.filter((id) => id !== runId);
  const candidates = masters.flatMap((master): Candidate[] => {
    const kubelet = valueOf(master.kubelet);
    return kubelet ? [{ master, left: leftoversOn(kubelet, others) }] : [];
  });
  if (request.node !== undefined) {
    const named = masters.find(({ name }) => name === request.node);
    if (!named) return refuse('UnknownNode', `${request.node} is not a master of ${cluster}`, []);
    return candidates.find(({ master }) => master === named) ?? notInspectedRefusal(named);
  }
  const affected = candidates.filter(({ left }) => hasLeftovers(left));
  if (affected.length > 1) {
    const names = affected.map(({ master }) => master.name).join(' and ');
    const because = `${names} have leftovers from earlier runs; nodes are cleaned up one at a time`;
    return refuse('SeveralNodesWithLeftovers', because, affected.flatMap(evidenceOf));
  }
  if (affected[0]) return affected[0];
  const notInspected = masters.find(({ kubelet }) => !kubelet.known);
  if (notInspected) return notInspectedRefusal(notInspected);
  return refuse('NothingLeft', `no master of ${cluster} has leftovers from earlier runs`, []);
}

function notInspectedRefusal({ name, kubelet }: MasterObservation): Refuse {
  const why = kubelet.known ? '' : kubelet.why;
  return refuse('EvidenceIncomplete', `${name} could not be inspected: ${why}`, [
    { fact: `${name}: ${why}`, source: kubelet.source },
  ]);
}

function hasLeftovers({ runs, credential, lockHeld }: Leftovers): boolean {
  return runs.length > 0 || credential?.by !== undefined || lockHeld;
}

export function evidenceOf({ master, left }: Candidate): Evidence[] {
  const facts = left.runs.flatMap(runFacts);
  if (left.credential) facts.push('the bootstrap kubeconfig has an expiring token');
  return evidenceFrom(master.kubelet.source, facts);
}

function noLeftoversRefusal({ master, left }: Candidate, { open, runId }: NodeDecision): Refuse | undefined {
  if (hasLeftovers(left)) return undefined;
  const traces = valueOf(master.kubelet)?.traces.runs ?? [];
  const openRun = traces.find((run) => run.runId !== runId && open.includes(run.runId));
  if (openRun)
    return refuse('RunStillOpen', `run ${openRun.runId} is still in progress on ${master.name}`, []);
  const kept = traces.filter(({ hasDirectory }) => hasDirectory).map(({ runId: id }) => id);
  return refuse('NothingLeft', `${master.name} has no leftovers from earlier runs`, [
    { fact: `backups from finished runs: ${kept.join(', ') || 'none'}`, source: master.kubelet.source },
  ]);
}

function healthRefusal({ master }: Candidate, observation: Observation): Refuse | undefined {
  const { standing, sentence, evidence } = classify(master, observation);
  if (standing === 'healthy') return undefined;
  if (standing === 'unknown') return refuse('EvidenceIncomplete', sentence, evidence);
  const because = `${sentence}: ${master.name} needs KubeletAuthRecovery or manual repair before cleanup`;
  return refuse('RecoveryNeededFirst', because, evidence);
}

function planNodeCleanup(chosen: Candidate, { observation }: NodeDecision): NodeCleanup | Refuse {
  const bootstrap = credentialParameters(chosen, observation);
  if (bootstrap && 'kind' in bootstrap) return bootstrap;
  return { kind: 'tidying', ...chosen, ...(bootstrap ? { bootstrap } : {}) };
}

/** Undefined if there is no cpr credential to replace. A credential that no run installed is left alone. */
function credentialParameters(
  { master, left }: Candidate,
  observation: Observation,
): LeftoverBootstrap | Refuse | undefined {
  const by = left.credential?.by;
  if (!by) return undefined;
  const kubeconfig = valueOf(master.kubelet)?.kubeconfig;
  const situation: Situation = { observation, target: master, classes: [] };
  const failure = checkEndpoint(situation) ?? (by.aborted ? undefined : checkBootstrapSecret(situation));
  if (failure) return refuseFor(failure);
  if (kubeconfig?.state !== 'present')
    return refuse('EndpointMismatch', `the kubeconfig of ${master.name} is ${kubeconfig?.state}`, []);
  return {
    runId: by.runId,
    aborted: by.aborted,
    server: kubeconfig.server,
    caSha256: kubeconfig.caSha256,
  };
}
