import { lacksDurableBootstrap } from '../../cluster/kubelet/bootstrap.ts';
import { type Classification, kubeletClasses } from '../../cluster/kubelet/classification/classes.ts';
import { classify } from '../../cluster/kubelet/classification/classify.ts';
import { apiAheadMs } from '../../cluster/kubelet/kubelet-csrs.ts';
import { bootstrapPath, kubeconfigPath, removableAdminFiles } from '../../cluster/kubelet/names.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isAnotherStarting } from '../../cluster/starting.ts';
import { platformOf } from '../../platform/index.ts';
import { type Endpoint, endpointFor } from '../../run/preflight/endpoint.ts';
import {
  checkBackupSpace,
  checkBootstrapSecret,
  checkCsrsReadable,
  checkEtcdData,
  checkManifests,
  checkOtherMasters,
  checkRemediators,
  checkUnitsCanStart,
  type Situation,
} from '../../run/preflight/masters.ts';
import { priorFaultsOf } from '../../run/prior-faults.ts';
import { firstPreflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinStepScripts } from '../../run/step.ts';
import { type Decision, propose, type Refuse, wait } from '../../run/verdict.ts';
import { sentenceCase } from '../../text.ts';
import { buildParameters } from './plan/build-parameters.ts';
import type { KubeletPlan } from './plan/parameters.ts';
import { planRecovery } from './plan/plan.ts';
import { type KubeletPreflightFailure, refuse, refuseFor } from './refusals.ts';
import { kubeletSteps } from './steps/index.ts';
import { chooseStrategy, mostUsefulReason } from './strategies/choose-strategy.ts';
import { kubeletStrategies, type KubeletStrategy, type StrategyInput } from './strategies/strategy.ts';
import { chooseTargets, type ChosenTarget, targetRefusal } from './target.ts';

/** The policy's approval mode is not checked here; the workflow enforces it (`ApprovalsNotConfigured`). */
export type KubeletDecision = DecisionInput;

/**
 * Decides whether and how to recover a master's kubelet. The first failed check determines the refusal:
 *
 * 1. The observation is recent (`EvidenceIncomplete`), and the API server responds (`ApiUnreachable`) and can report a
 *    kubelet's authenticated identity.
 * 2. The named node is in the inventory (`UnknownNode`), or none is named and a master is affected (`NodeHealthy`). If
 *    several cannot authenticate, the first recoverable one is chosen: each run recovers one master.
 * 3. The node is a master (`NotAMaster`) and is reachable over SSH (`NodeUnreachable`).
 * 4. It is unhealthy (`NodeHealthy`), its kubelet is running (`KubeletStopped`), and the fault is known
 *    (`EvidenceIncomplete`) and is an authentication fault (`NotAnAuthenticationFault`).
 * 5. etcd and the API server are healthy on every other master (`OtherMasterUnhealthy`, `OtherMasterUnknown`), and the
 *    CSRs and remediators are readable (`EvidenceIncomplete`). The run waits for an API server that is starting or a
 *    CSR that is being issued.
 * 6. A strategy applies. If none does, the most useful reason is reported (`EvidenceIncomplete`, `CannotSignOnNode`,
 *    `TwoMatchingCsrs`, `SignerDown`, `PowersMissing`, `BootstrapSecretMissing`, `ClassNotSupported`).
 * 7. etcd would not start empty (`EtcdWouldStartEmpty`), the static pods match their manifests (`ManifestChanged`), the
 *    server and CA are unambiguous (`EndpointMismatch`), there is space for the backup (`NoRoomForBackup`), no
 *    unremovable admin credential exists (`ClassNotSupported`), and the worker reports the hashes of its scripts
 *    (`EvidenceIncomplete`).
 *
 * The workflow adds `ApprovalsNotConfigured` before any change.
 */
export function decideKubeletAuthRecovery(decision: KubeletDecision): Decision<KubeletPlan> {
  const { observation, request } = decision;

  const classes = observation.masters.map((master) => classify(master, observation));
  const targets = chooseTargets(observation, request, classes);
  if ('kind' in targets) return targets;
  const verdicts = targets.map((chosen) => evaluateTarget(chosen, classes, decision));
  return verdicts.find(({ kind }) => kind !== 'refuse') ?? verdicts[0]!;
}

function evaluateTarget(
  { target, seen }: ChosenTarget,
  classes: Classification[],
  decision: KubeletDecision,
): Decision<KubeletPlan> {
  const { observation, request } = decision;
  const situation: Situation = {
    observation,
    target,
    classes,
    priorFaults: priorFaultsOf(target, observation),
  };
  const refusal = targetRefusal(target, seen, classes);
  if (refusal) return refusal;
  const failure = firstPreflightFailure(situation, [checkOtherMasters, checkCsrsReadable, checkRemediators]);
  if (failure) return waitForStart(situation, failure) ?? refuseFor(failure);

  if (seen.class === 'csrNotIssued' && isBeingIssued(decision))
    return wait('CsrBeingIssued', seen.sentence, seen.evidence);
  return evaluateStrategy({ ...situation, seen, kubelet: valueOf(target.kubelet)!, request }, decision);
}

function evaluateStrategy(input: StrategyInput, decision: KubeletDecision): Decision<KubeletPlan> {
  const { seen } = input;
  const { strategy, failures, evidence: passedOver } = chooseStrategy(input);
  const evidence = [...seen.evidence, ...passedOver];
  if (strategy === undefined) {
    const useful = mostUsefulReason(failures);
    if (useful) return refuse(useful.reason, useful.because, [...useful.evidence, ...evidence]);
    return refuse(
      'ClassNotSupported',
      `${withFaultClass(input)}, and no recovery strategy applies`,
      evidence,
    );
  }
  const late = firstPreflightFailure(input, [
    checkUnitsCanStart,
    checkEtcdData,
    checkManifests,
    checkBackupSpace,
  ]);
  if (late) return refuseFor(late);
  const plan = adminRefusal(input) ?? planFor(input, strategy, decision);
  return 'kind' in plan ? plan : propose(plan, evidence);
}

/** An API server that just started is not a fault on the other master; it is ready within a minute. */
function waitForStart(
  { observation, target }: Situation,
  { reason, because, evidence }: KubeletPreflightFailure,
): Decision<KubeletPlan> | undefined {
  const isTransient = reason === 'OtherMasterUnhealthy' && isAnotherStarting(observation, target.name);
  return isTransient ? wait('ApiServerStarting', because, evidence) : undefined;
}

/** A running signer issues an approved CSR within seconds; a CSR older than this will never be issued. */
const maxIssuingMs = 2 * 60_000;

function isBeingIssued({ observation, now }: KubeletDecision): boolean {
  const nowThere = Date.parse(now) + apiAheadMs(observation);
  return (valueOf(observation.csrs) ?? []).some(
    ({ state, issued, createdAt }) =>
      state === 'Approved' && !issued && nowThere - Date.parse(createdAt) < maxIssuingMs,
  );
}

/** Admin credentials are removed only from the kubelet's own paths. One elsewhere would fail the final check. */
function adminRefusal(input: StrategyInput): Refuse | undefined {
  const { kubelet, seen } = input;
  const removable = removableAdminFiles(kubelet);
  const elsewhere = kubelet.adminCredentials.filter((path) => !removable.includes(path));
  if (elsewhere.length === 0) return undefined;
  return refuse(
    'ClassNotSupported',
    `${withFaultClass(input)}: the node has a system:masters certificate or an unreadable certificate (${elsewhere.join(', ')}); remove it first`,
    seen.evidence,
  );
}

function planFor(
  input: StrategyInput,
  strategy: KubeletStrategy,
  { runId, scripts }: KubeletDecision,
): KubeletPlan | Refuse {
  const { observation, target, seen, kubelet } = input;
  const endpoint = endpointFor(input);
  if ('reason' in endpoint) return refuseFor(endpoint);
  const secretRefusal = bootstrapSecretRefusal(input, strategy, endpoint);
  if (secretRefusal) return secretRefusal;
  const params = buildParameters(input, strategy, endpoint, {
    runId,
    scripts: pinStepScripts(scripts, kubeletSteps),
  });
  if (!params)
    return refuse('EvidenceIncomplete', 'the plan cannot be bound to the files on the node', seen.evidence);
  const because = planRationale(input, strategy);
  return planRecovery({ cluster: observation.cluster, node: target.name, because, kubelet, pins: params });
}

/** A kubelet's credentials must not be removed or elevated unless it can end up with a long-lived bootstrap file. */
function bootstrapSecretRefusal(
  input: StrategyInput,
  strategy: KubeletStrategy,
  { server, source }: Endpoint,
): Refuse | undefined {
  if (!lacksDurableBootstrap(input.kubelet, server, input.observation)) return undefined;
  // A bootstrap kubeconfig with cluster-admin must be replaced before the run can finish.
  const bootstrapHasAdmin = input.kubelet.adminCredentials.includes(bootstrapPath);
  const mayDefer =
    (strategy === 'relinkCertificate' || strategy === 'manualCsr') &&
    source === kubeconfigPath &&
    !bootstrapHasAdmin;
  const failure = checkBootstrapSecret(input);
  // If the secret was only unreadable, the run rechecks instead of leaving the node without the file.
  return failure && !(mayDefer && failure.reason !== 'EvidenceIncomplete') ? refuseFor(failure) : undefined;
}

function planRationale(input: StrategyInput, strategy: KubeletStrategy): string {
  const { target, classes } = input;
  const others = classes.filter(({ node, standing }) => standing === 'lost' && node !== target.name);
  const several =
    others.length === 0
      ? ''
      : ` ${sentenceCase(others.map(({ node }) => node).join(' and '))} cannot authenticate either. This run recovers only ${target.name}; each master needs its own run.`;
  const { name, description } = kubeletStrategies[strategy];
  return `${sentenceCase(withFaultClass(input))}. Strategy "${name}": ${description}.${several}`;
}

/** The plan summary strips this suffix by pattern; keep the two in sync. */
function withFaultClass({ seen: { sentence, class: kind }, observation }: StrategyInput): string {
  if (kind === 'bootstrapRejected' && !platformOf(observation).credentials.keepsBootstrapKubeconfig)
    return `${sentence} (fault class: no bootstrap credential)`;
  const faultClass = kind === undefined ? 'unknown' : kubeletClasses[kind].name;
  return `${sentence} (fault class: ${faultClass})`;
}
