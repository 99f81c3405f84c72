import { canQuarantineBeside, dataDirectoriesOf } from '../../cluster/etcd/quarantine.ts';
import { onPlatform } from '../../platform/index.ts';
import type { EtcdPolicy } from '../../run/policy/policy.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinScripts } from '../../run/step.ts';
import { type Decision, propose, wait } from '../../run/verdict.ts';
import { inspectionFacts } from './facts.ts';
import {
  highestRevision,
  type Inspection,
  lastWriteIn,
  mastersWhere,
  reachedIn,
  unreachableMasters,
} from './inspection.ts';
import { chooseMethod, type ChosenMethod } from './plan/choose-method.ts';
import type { QuorumParameters, QuorumPlan } from './plan/parameters.ts';
import { planQuorumRestore } from './plan/plan.ts';
import { restoreOn } from './platforms.ts';
import { reasonToWait } from './preflight/confirmation.ts';
import { checkMasterNames, checkMasters } from './preflight/masters.ts';
import { checkQuorumIsLost, checkUnreachableMasters } from './preflight/quorum.ts';
import { checkComparable } from './preflight/source.ts';
import { checkTopology } from './preflight/topology.ts';
import { type QuorumPreflightFailure, refuse, withBackupAdvice } from './refusals.ts';
import { quorumScripts } from './steps/index.ts';

export interface QuorumDecision extends DecisionInput<Inspection> {
  etcdPolicy: EtcdPolicy;
  /** When this run first observed the ongoing loss of quorum. Absent for the first observation. */
  firstSeen?: string | undefined;
  /** Set only by a health check: whether EtcdRecovery refuses with `QuorumLost`. */
  recoveryRefuses?: boolean;
}

/**
 * Decides whether to restore quorum, and from which source. All of these checks must pass, in this order:
 *
 * 1. No member has a leader (`EtcdHasQuorum`), and the API cannot read from etcd (`QuorumElsewhere`).
 * 2. The unreachable masters are fewer than a quorum, or signed to be off (`MastersSilent`, `SignaturesNeeded`).
 * 3. There are one, three or five masters (`TopologyNotSupported`, `MembersNotInInventory`), only its data keeps etcd
 *    from running on any of them (`MasterUnfit`), and that data belongs to one cluster (`TwoPasts`) and can be ranked
 *    (`DataNotComparable`).
 * 4. The old members can be started (`NothingNeedsLosing`, `DataMayBeSetBack`), or there is a restore source
 *    (`SnapshotEncrypted`, `NothingToRestore`) that the masters can use (`ReleaseMismatch`, `EncryptionKeyMissing`,
 *    `SourceMayBeCorrupt`, `EtcdToolMissing`).
 * 5. Too many members have lost their data for quorum to return, or it has been lost for longer than a restart takes.
 *    Otherwise the run waits.
 */
export function decideQuorumRestore(decision: QuorumDecision): Decision<QuorumPlan> {
  const { observation: inspection, request, firstSeen = inspection.at } = decision;
  const evidence = inspectionFacts(inspection, request.restore ?? {});
  const chosen = firstPreflightFailure(decision) ?? chooseMethod(inspection, request);
  if (Array.isArray(chosen)) return withBackupAdvice(refuse(...chosen, evidence), request);
  // If the snapshot has not been uploaded yet, this is only a dry run. The real run after the upload waits instead.
  const early = request.staged?.expected
    ? undefined
    : reasonToWait(inspection, firstSeen, decision.etcdPolicy);
  if (early !== undefined) return wait('QuorumMayReturn', early.because, evidence, early.untilMs);
  // EtcdRecovery mistakes a member that leads an empty cluster for a quorum, so its result is ignored in that case.
  if (decision.recoveryRefuses === false && !reachedIn(inspection).some((one) => one.leadsEmptyCluster))
    return refuse(
      'EvidenceIncomplete',
      'the member observation does not confirm that etcd is down',
      evidence,
    );

  const { because, ...way } = chosen;
  const params = parametersFor(decision, way);
  const unnamed = inspection.masters.find(({ name }) => params.hosts[name] === undefined);
  if (unnamed)
    return refuse(
      'EvidenceIncomplete',
      `the etcd manifest on ${params.first} does not list ${unnamed.name}`,
      evidence,
    );
  const plan = planQuorumRestore({ cluster: inspection.cluster, pins: params }, because);
  return propose(plan, evidence);
}

function firstPreflightFailure({
  observation: inspection,
  request,
  policy,
}: QuorumDecision): QuorumPreflightFailure | undefined {
  const { intact = [], setBack = [], off = [] } = request.restore ?? {};
  return (
    checkMasterNames(inspection, [request.node ?? [], intact, setBack, off].flat()) ??
    checkQuorumIsLost(inspection) ??
    checkUnreachableMasters(inspection, off, policy.approvals) ??
    checkTopology(inspection) ??
    checkMasters(inspection) ??
    checkComparable(inspection, request)
  );
}

function parametersFor(
  { observation: inspection, request, runId, scripts }: QuorumDecision,
  chosen: Omit<ChosenMethod, 'because'>,
): QuorumParameters {
  const peers = reachedIn(inspection).find(({ name }) => name === chosen.first)?.peers ?? [];
  const silent = unreachableMasters(inspection);
  const until = lastWriteIn(inspection);
  return {
    ...chosen,
    ...onPlatform(inspection),
    ...dataDirectoriesOf(reachedIn(inspection).map(({ name, host }) => [name, host])),
    ...restoreOn(inspection).joinParameters(inspection),
    runId,
    scripts: pinScripts(scripts, quorumScripts(inspection)),
    hosts: Object.fromEntries(peers.map(({ node, host }) => [node, host])),
    quarantineBeside: mastersWhere(inspection, ({ host }) => canQuarantineBeside(host)),
    unauthenticated: mastersWhere(inspection, ({ unauthenticated }) => unauthenticated),
    arbiters: mastersWhere(inspection, ({ isArbiter }) => isArbiter),
    silent,
    off: silent.filter((node) => request.restore?.off?.includes(node)),
    lastSeen: { revision: highestRevision(inspection), ...(until && { until }) },
  };
}
