import { isDurable } from '../cluster/kubelet/bootstrap.ts';
import type { Classification } from '../cluster/kubelet/classification/classes.ts';
import { kubeletClassNames } from '../cluster/kubelet/classification/classes.ts';
import { classify } from '../cluster/kubelet/classification/classify.ts';
import { bootstrapPath, isRemovable, kubeconfigPath } from '../cluster/kubelet/names.ts';
import { apiAheadMs } from '../cluster/kubelet/own-requests.ts';
import type { Observation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { isAnotherStarting } from '../cluster/starting.ts';
import { type Endpoint, endpointFor } from '../run/guards/endpoint.ts';
import { ageObjection, apiObjection, versionObjection } from '../run/guards/look.ts';
import {
  manifestObjection,
  othersObjection,
  remediatorsObjection,
  requestsObjection,
  roomObjection,
  secretObjection,
  type Situation,
} from '../run/guards/masters.ts';
import { scriptsObjection } from '../run/guards/scripts.ts';
import type { Plan } from '../run/plan.ts';
import { firstObjection } from '../run/refusals.ts';
import type { Question } from '../run/runbook.ts';
import { scriptsOf } from '../run/step.ts';
import { type Refuse, type Verdict, wait } from '../run/verdict.ts';
import { sentenceCase } from '../text.ts';
import { pinsFor } from './plan/pinning.ts';
import { planRecovery } from './plan/plan.ts';
import { type KubeletObjection, refuse, refuseFor } from './refusals.ts';
import { type Choice, chooseRung, mostUsefulReason } from './rungs/choose-rung.ts';
import { type RungInput, rungs } from './rungs/rung.ts';
import { kubeletSteps } from './steps/index.ts';
import { chooseTargets, type Chosen, masterRefusal, reachRefusal, standingRefusal } from './target.ts';

/** The policy's approval mode is not checked here; the workflow enforces it (`ApprovalsNotConfigured`). */
export type KubeletDecision = Question;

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
 * 6. A strategy applies. If none does, the most useful reason is reported (`EvidenceIncomplete`, `TwoMatchingCsrs`,
 *    `SignerDown`, `PowersMissing`, `BootstrapSecretMissing`, `ClassNotSupported`).
 * 7. The static pods match their manifests (`ManifestChanged`), the server and CA are unambiguous (`EndpointMismatch`),
 *    there is space for the backup (`NoRoomForBackup`), no unremovable admin credential exists (`ClassNotSupported`),
 *    and the worker reports the hashes of its scripts (`EvidenceIncomplete`).
 *
 * The workflow adds `ApprovalsNotConfigured` before any change. Never throws; `digestOf` is SHA-256 of canonical JSON.
 */
export function decideKubeletAuthRecovery(
  decision: KubeletDecision,
  digestOf: (plan: Plan) => string,
): Verdict {
  const { observation, request } = decision;
  const early =
    ageObjection(observation, decision.now) ?? firstObjection(observation, [apiObjection, versionObjection]);
  if (early) return refuseFor(early);

  const classes = observation.masters.map((master) => classify(master, observation));
  const targets = chooseTargets(observation, request, classes);
  if ('kind' in targets) return targets;
  const verdicts = targets.map((chosen) => judgeTarget(chosen, classes, decision, digestOf));
  return verdicts.find(({ kind }) => kind !== 'refuse') ?? verdicts[0]!;
}

function judgeTarget(
  { target, seen }: Chosen,
  classes: Classification[],
  decision: KubeletDecision,
  digestOf: (plan: Plan) => string,
): Verdict {
  const { observation, request } = decision;
  const situation: Situation = { observation, target, classes };
  const refusal = masterRefusal(target) ?? reachRefusal(target, seen) ?? standingRefusal(seen, classes);
  if (refusal) return refusal;
  const objection = firstObjection(situation, [othersObjection, requestsObjection, remediatorsObjection]);
  if (objection) return waitForStart(situation, objection) ?? refuseFor(objection);

  const kubelet = valueOf(target.kubelet)!;
  const rungInput: RungInput = { ...situation, seen, kubelet, request };
  const issuing = waitForIssuing(seen, decision);
  if (issuing) return issuing;
  const choice = chooseRung(rungInput);
  if ('none' in choice) return noRung(seen, choice.none);
  const late = firstObjection(situation, [manifestObjection, roomObjection]);
  if (late) return refuseFor(late);
  return adminRefusal(rungInput) ?? proceed(rungInput, choice, decision, digestOf);
}

/** An API server that just started is not a fault on the other master; it is ready within a minute. */
function waitForStart(
  { observation, target }: Situation,
  { reason, because, evidence }: KubeletObjection,
): Verdict | undefined {
  const isPassing = reason === 'OtherMasterUnhealthy' && isAnotherStarting(observation, target.name);
  return isPassing ? wait('ApiServerStarting', because, evidence) : undefined;
}

function noRung(seen: Classification, none: [Choice['rung'], KubeletObjection][]): Refuse {
  const { evidence } = seen;
  const why = none.map(([rung, { because }]) => ({
    fact: notApplicable(rung, because),
    source: strategySource,
  }));
  const useful = mostUsefulReason(none.map(([, objection]) => objection));
  if (useful) return refuse(useful.reason, useful.because, [...useful.evidence, ...evidence, ...why]);
  return refuse('ClassNotSupported', `${withFaultClass(seen)}, and no recovery strategy applies`, [
    ...evidence,
    ...why,
  ]);
}

/** A running signer issues an approved CSR within seconds; a CSR older than this will never be issued. */
const issuingTakesMs = 2 * 60_000;

function waitForIssuing(
  { class: kind, sentence, evidence }: Classification,
  { observation, now }: KubeletDecision,
): Verdict | undefined {
  if (kind !== 'C2' || !isBeingIssued(observation, now)) return undefined;
  return wait('CsrBeingIssued', sentence, evidence);
}

function isBeingIssued(observation: Observation, now: string): boolean {
  const nowThere = Date.parse(now) + apiAheadMs(observation);
  return (valueOf(observation.csrs) ?? []).some(
    ({ state, issued, createdAt }) =>
      state === 'Approved' && !issued && nowThere - Date.parse(createdAt) < issuingTakesMs,
  );
}

/** Admin credentials are removed only from the kubelet's own paths. One elsewhere would fail the final check. */
function adminRefusal({ kubelet: { adminCredentials }, seen }: RungInput): Refuse | undefined {
  const elsewhere = adminCredentials.filter((path) => !isRemovable(path));
  if (elsewhere.length === 0) return undefined;
  return refuse(
    'ClassNotSupported',
    `${withFaultClass(seen)}: the node has a system:masters certificate or an unreadable certificate (${elsewhere.join(', ')}); remove it first`,
    seen.evidence,
  );
}

function proceed(
  found: RungInput,
  choice: Choice,
  decision: KubeletDecision,
  digestOf: (plan: Plan) => string,
): Verdict {
  const { observation, target, seen, kubelet } = found;
  const { runId, scripts } = decision;
  const endpoint = endpointFor(found);
  if ('reason' in endpoint) return refuseFor(endpoint);
  const owed = owedRefusal(found, choice, endpoint);
  if (owed) return owed;
  const unnamed = scriptsObjection(scriptsOf(kubeletSteps), { scripts, runId });
  if (unnamed) return refuseFor(unnamed);
  const pins = pinsFor(found, choice.rung, endpoint, { runId, scripts });
  if (!pins)
    return refuse('EvidenceIncomplete', 'the plan cannot be bound to the files on the node', seen.evidence);
  const because = becauseOf(found, choice);
  const plan = planRecovery({ cluster: observation.cluster, node: target.name, because, kubelet, pins });
  return { kind: 'proceed', plan, digest: digestOf(plan), because, evidence: evidenceOf(seen, choice) };
}

/** A kubelet's credentials must not be removed or elevated unless it can end up with a long-lived bootstrap file. */
function owedRefusal(found: RungInput, { rung }: Choice, { server, source }: Endpoint): Refuse | undefined {
  if (isDurable(found.kubelet, server)) return undefined;
  // A bootstrap kubeconfig with cluster-admin must be replaced before the run can finish.
  const lendsAdmin = found.kubelet.adminCredentials.includes(bootstrapPath);
  const mayOwe = (rung === 'R1' || rung === 'R3') && source === kubeconfigPath && !lendsAdmin;
  const objection = secretObjection(found);
  // If the secret was only unreadable, the run rechecks instead of leaving the node without the file.
  return objection && !(mayOwe && objection.reason !== 'EvidenceIncomplete')
    ? refuseFor(objection)
    : undefined;
}

function becauseOf({ seen, target, classes }: RungInput, { rung }: Choice): string {
  const others = classes.filter(({ node, standing }) => standing === 'lost' && node !== target.name);
  const several =
    others.length === 0
      ? ''
      : ` ${sentenceCase(others.map(({ node }) => node).join(' and '))} cannot authenticate either. This run recovers only ${target.name}; each master needs its own run.`;
  const { name, description } = rungs[rung];
  return `${sentenceCase(withFaultClass(seen))}. Strategy "${name}": ${description}.${several}`;
}

function evidenceOf({ evidence }: Classification, { passedOver }: Choice) {
  const facts = passedOver.map(([rung, { because }]) => notApplicable(rung, because));
  return [...evidence, ...facts.map((fact) => ({ fact, source: strategySource }))];
}

const strategySource = 'strategy selection';

function notApplicable(rung: Choice['rung'], because: string): string {
  return `"${rungs[rung].name}" does not apply: ${because}`;
}

/** The plan summary strips this suffix by pattern; keep the two in sync. */
function withFaultClass({ sentence, class: kind }: Classification): string {
  return `${sentence} (fault class: ${kind === undefined ? 'unknown' : kubeletClassNames[kind]})`;
}
