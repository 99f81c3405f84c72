import { classify } from '../../cluster/kubelet/classification/classify.ts';
import { backupDirectory } from '../../cluster/kubelet/names.ts';
import type { Observation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom } from '../../cluster/reading.ts';
import {
  describeOverride,
  findLeftoverOverrides,
  type LeftoverOverrides,
} from '../../overrides/leftovers.ts';
import { onPlatform } from '../../platform/index.ts';
import { describePause, findLeftoverPauses, type LeftoverPause } from '../../run/remediators.ts';
import { pinStepScripts, planSteps } from '../../run/step.ts';
import { type Decision, propose, type Refuse, type Wait } from '../../run/verdict.ts';
import { evaluateNode, evidenceOf, type NodeCleanup, type NodeDecision } from './node.ts';
import type { CleanupPlan, CleanupPlanInput } from './parameters.ts';
import { refuse } from './refusals.ts';
import { cleanupSteps } from './steps.ts';

export interface CleanupDecision extends NodeDecision {
  /** The cluster's override watchdog is running. */
  leaseWatched: boolean;
  /** Limits the decision to one kind of leftover. Used by cleanup steps. */
  about?: 'node' | 'pauses';
}

/**
 * Decides whether and how to clean up after a terminated run. The observation must be recent (`EvidenceIncomplete`) and
 * the API server must respond (`ApiUnreachable`).
 *
 * A leftover override is reverted regardless of node health: the quorum guard it disables matters most when a node is
 * unhealthy, and etcd recovery refuses to start until it is reverted. If a node cannot be cleaned up (`evaluateNode`),
 * everything else still is. Only a nonexistent node (`UnknownNode`) is refused before any change.
 *
 * Paused health checks are resumed too, but only while every master is healthy (`evaluatePauses`).
 *
 * The cluster is never reported clean while a setting is unreadable (`EvidenceIncomplete`), or has an override
 * annotation but was modified afterwards (`LeaseForeign`).
 */
export function decideCleanup(decision: CleanupDecision): Decision<CleanupPlan> {
  const found = findLeftovers(decision);
  const { leases, pauses, onNode } = found;
  const hasClusterLeftovers = leases.held.length > 0 || pauses.resumable.length > 0;
  if (onNode.kind === 'tidying' || (hasClusterLeftovers && onNode.reason !== 'UnknownNode'))
    return proceedWithPlan(decision, found);
  return onNode.reason === 'NothingLeft' ? (overrideRefusal(leases) ?? pauses.refusal ?? onNode) : onNode;
}

function findLeftovers(decision: CleanupDecision): FoundLeftovers {
  const { observation, about, open, leaseWatched } = decision;
  const nothingPaused = `no finished run left health checks paused on ${observation.cluster}`;
  return {
    leases: findLeftoverOverrides(about ? [] : observation.lentSettings, leaseWatched),
    pauses: about === 'node' ? { resumable: [], evidence: [] } : evaluatePauses(observation, open),
    onNode: about === 'pauses' ? refuse('NothingLeft', nothingPaused, []) : evaluateNode(decision),
  };
}

interface FoundLeftovers {
  leases: LeftoverOverrides;
  pauses: PausesFound;
  onNode: NodeCleanup | Refuse | Wait;
}

function overrideRefusal({ changed, unread }: LeftoverOverrides): Refuse | undefined {
  const [first] = changed;
  if (first) {
    const because = `${first.target} has a temporary override but was modified afterwards`;
    return refuse('LeaseForeign', because, changed.flatMap(evidenceOfSetting));
  }
  if (unread.length === 0) return undefined;
  const because = `could not determine whether ${unread.map(({ target }) => target).join(' and ')} is still overridden`;
  return refuse('EvidenceIncomplete', because, unread.flatMap(evidenceOfSetting));
}

function evidenceOfSetting({ facts, source }: LeftoverOverrides['changed'][number]): Evidence[] {
  return evidenceFrom(source, facts);
}

function proceedWithPlan(
  { observation, runId, scripts }: CleanupDecision,
  found: FoundLeftovers,
): Decision<CleanupPlan> {
  const { leases, pauses, onNode } = found;
  const node = onNode.kind === 'tidying' ? onNode : undefined;
  const because = reasonsFor(found).join(' ');
  const plan = planCleanup({
    cluster: observation.cluster,
    because,
    ...(node ? { onNode: { node: node.master.name, runs: node.left.runs, etcd: node.left.etcd } } : {}),
    stays: describeRemaining(found),
    pins: {
      runId,
      ...onPlatform(observation),
      scripts: node ? pinStepScripts(scripts, cleanupSteps) : {},
      ...(node?.bootstrap ? { bootstrap: node.bootstrap } : {}),
      leases: leases.held.map(({ lease, back }) => ({ lease, back })),
      ...(pauses.resumable.length > 0 ? { pauses: pauses.resumable } : {}),
    },
  });
  const evidence = [
    ...leases.held.map(({ lease, source }) => ({ fact: describeOverride(lease), source })),
    ...[...leases.changed, ...leases.unread].flatMap(evidenceOfSetting),
    ...pauses.evidence,
    ...(onNode.kind === 'tidying' ? evidenceOf(onNode) : onNode.evidence),
  ];
  return propose(plan, evidence);
}

function reasonsFor({ leases, pauses, onNode }: FoundLeftovers): string[] {
  const reasons: string[] = [];
  if (leases.held.length > 0)
    reasons.push('A temporary override is still set, and no run or watchdog remains to revert it.');
  if (pauses.resumable.length > 0)
    reasons.push(
      'Health checks for the masters are still paused by a finished run, and nothing will resume them automatically.',
    );
  if (onNode.kind === 'tidying')
    reasons.push(
      `Leftovers from finished runs on ${onNode.master.name} could be mistaken for a fault, or cause one.`,
    );
  return reasons;
}

/** Omits error text, which could differ in the next observation and invalidate an approval. */
function describeRemaining({
  leases: { changed },
  pauses: { staysPaused },
  onNode,
}: FoundLeftovers): string[] {
  const settings = changed.map(
    ({ target }) =>
      `${target} has a temporary override but was modified afterwards, so it is left unchanged.`,
  );
  if (staysPaused)
    settings.push('Health checks paused by earlier runs stay paused for now: see the evidence.');
  if (onNode.kind === 'tidying' || onNode.reason === 'NothingLeft') return settings;
  return [...settings, 'Any leftovers on nodes stay for now: see the evidence.'];
}

interface PausesFound {
  /** Pauses that can be lifted now. */
  resumable: LeftoverPause[];
  evidence: Evidence[];
  /** Why nothing is resumed now, although health checks are or may be paused. */
  refusal?: Refuse;
  /** Health checks are known to be paused but cannot be resumed yet. */
  staysPaused?: true;
}

/**
 * Finds health checks that finished runs left paused. They are resumed only while every master is healthy, because they
 * could immediately replace or reboot the master that needs recovery.
 */
function evaluatePauses(observation: Observation, open: readonly string[]): PausesFound {
  const { remediators } = observation.platform;
  const { source } = remediators;
  if (!remediators.known) {
    // Without permission to read them, cpr cannot have paused any.
    if (remediators.cause === 'ApiForbidden') return { resumable: [], evidence: [] };
    const evidence = [{ fact: `could not read the health checks: ${remediators.why}`, source }];
    const because = 'could not determine whether a run left health checks paused';
    return { resumable: [], evidence, refusal: refuse('EvidenceIncomplete', because, evidence) };
  }
  const due = findLeftoverPauses(remediators.value, open);
  const evidence = due.map((pause) => ({ fact: describePause(pause), source }));
  const barred = due.length === 0 ? undefined : healthRefusal(observation, evidence);
  return barred
    ? { resumable: [], evidence, refusal: barred, staysPaused: true }
    : { resumable: due, evidence };
}

function healthRefusal(observation: Observation, evidence: Evidence[]): Refuse | undefined {
  const classes = observation.masters.map((master) => classify(master, observation));
  const unhealthy = classes.find(({ standing }) => standing !== 'healthy');
  if (!unhealthy) return undefined;
  const because = `${unhealthy.sentence}: the paused health checks would remediate this node, so they are resumed only when every master is healthy`;
  const reason = unhealthy.standing === 'unknown' ? 'EvidenceIncomplete' : 'RecoveryNeededFirst';
  return refuse(reason, because, [...evidence, ...unhealthy.evidence]);
}

function planCleanup(found: CleanupPlanInput): CleanupPlan {
  const { cluster, because, onNode, stays, pins: params } = found;
  const target = onNode?.node ?? cluster;
  return {
    runbook: 'Cleanup',
    cluster,
    target,
    because,
    steps: planSteps(cleanupSteps, found, target),
    proof: successCriteria(found),
    residualRisk: [...(onNode ? describeKeptFiles(onNode) : []), ...stays],
    pins: params,
  };
}

function successCriteria({ pins: { leases, pauses = [] }, onNode }: CleanupPlanInput): string[] {
  const criteria: string[] = [];
  if (leases.length > 0)
    criteria.push('no setting in this plan is still overridden or has an override annotation');
  if (pauses.length > 0) criteria.push('no health check in this plan is still paused by a finished run');
  if (onNode)
    criteria.push(
      `the kubelet on ${onNode.node} is as healthy as before`,
      'every finished run has its outcome recorded in its directory',
      'no temporary credential or partially written cpr file remains',
    );
  return criteria;
}

function describeKeptFiles({ node, runs, etcd }: NonNullable<CleanupPlanInput['onNode']>): string[] {
  const backups = runs.filter(({ hasDirectory }) => hasDirectory);
  return [
    ...backups.map(({ runId }) => `The backup ${backupDirectory(runId)}`),
    ...etcd.map(({ path }) => path),
  ].map((what) => `${what} stays on ${node} until you delete it.`);
}
