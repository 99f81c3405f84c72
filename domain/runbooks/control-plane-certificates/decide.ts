import { warningDays } from '../../cluster/host/kubeadm-certificates.ts';
import { isTokenExpired } from '../../cluster/own-token.ts';
import { factOf } from '../../cluster/reading.ts';
import { toleranceOf } from '../../cluster/topology.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { checkEtcdData, checkManifests } from '../../run/preflight/masters.ts';
import { preflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinStepScripts } from '../../run/step.ts';
import { type Decision, propose, type Refuse } from '../../run/verdict.ts';
import { evidenceOf, isExpired, isUrgent, needsRenewal, renewalOf } from './needs.ts';
import type { CertificatesInspection, Master } from './observation.ts';
import type { MasterRenewal, RenewalParameters, RenewalPlan } from './parameters.ts';
import { planRenewal } from './plan.ts';
import { checkAllHealthy, checkClock, checkRenewable, checkRuntime, checkTools } from './preflight.ts';
import { refuse, refuseFor, type RenewalPreflightFailure } from './refusals.ts';
import { renewalSteps } from './steps.ts';

export interface RenewalDecision extends DecisionInput {
  closer?: CertificatesInspection;
}

/**
 * Decides which certificates to renew, without the API. The first failed check determines the refusal:
 *
 * 1. No operator renews them (`RenewedByOperators`), and the observation is recent (`EvidenceIncomplete`).
 * 2. The clocks agree (`ClockWrong`).
 * 3. The CAs can renew what is due (`CertificateUnreadable`, `CaExpired`, `ExternalCa`).
 * 4. Something is due (`CertificatesValid`, or `NodeUnreachable` if a master could not be inspected).
 * 5. All masters are healthy (`OtherMasterUnknown`, `OtherMasterUnhealthy`), unless the renewal is urgent.
 * 6. Each planned master has disk space (`NoRoomForBackup`) and the right kubeadm (`KubeadmMissing`, `KubeadmMismatch`),
 *    its etcd would not start empty (`EtcdWouldStartEmpty`), and a kubelet that restarts would not replace a static
 *    pod (`ManifestChanged`). Its containers are known (`EvidenceIncomplete`).
 */
export function decideRenewal(input: RenewalDecision): Decision<RenewalPlan> {
  const { observation, closer, now } = input;
  const { title, credentials } = platformOf(observation);
  if (credentials.controlPlaneRenewedBy === 'operator')
    return refuse('RenewedByOperators', `on ${title}, operators renew the control plane certificates`, []);
  if (!closer) return refuse('EvidenceIncomplete', 'the certificates were not inspected', []);
  const nowMs = Date.parse(now);
  const reached = mastersIn(closer);
  const early = firstOf(reached, checkClock) ?? firstOf(reached, (one) => checkRenewable(one, nowMs));
  if (early) return refuseFor(early);
  if (!reached.some((master) => needsRenewal(master, nowMs))) return nothingDue(closer, reached);

  const urgent = reached.filter((master) => isUrgent(master, nowMs));
  const unhealthy = checkAllHealthy(closer, reached, observation);
  if (unhealthy && urgent.length === 0) return refuseFor(unhealthy);
  // Masters that can wait are left for a later run, which restarts them while all others are healthy.
  if (unhealthy || urgent.some((master) => isExpired(master, nowMs)))
    return proposeRenewal(input, { reached, chosen: urgent, mode: 'urgent' });
  const mode = toleranceOf(reached.length, reached.length) > 0 ? 'rolling' : 'downtime';
  return proposeRenewal(input, { reached, chosen: reached, mode });
}

/** An upgrade renews the certificates too, but cannot continue once they have expired. */
export function canWaitForUpgrade({ closer, now }: RenewalDecision): boolean {
  return !mastersIn(closer).some((master) => isUrgent(master, Date.parse(now)));
}

function mastersIn(inspection: CertificatesInspection | undefined): Master[] {
  return (inspection?.masters ?? []).flatMap(({ name, seen }) =>
    seen.known ? [{ ...seen.value, name, source: seen.source }] : [],
  );
}

interface Selection {
  reached: Master[];
  chosen: Master[];
  mode: RenewalParameters['mode'];
}

function proposeRenewal(input: RenewalDecision, { reached, chosen, mode }: Selection): Decision<RenewalPlan> {
  const { observation, runId, scripts, now } = input;
  const nowMs = Date.parse(now);
  const planned = chosen.flatMap((master) => {
    const renewal = renewalOf(master, nowMs);
    return renewal ? [{ master, renewal }] : [];
  });
  const failure = firstOf(
    planned,
    ({ master, renewal }) => checkTools(master, renewal) ?? checkPods(input, renewal) ?? checkRuntime(master),
  );
  if (failure) return refuseFor(failure);
  const { cluster, ownToken, masters } = observation;
  const all = masters.map(({ name }) => name);
  const uninspected = all.filter((node) => !reached.some(({ name }) => name === node));
  const params: RenewalParameters = {
    runId,
    scripts: pinStepScripts(scripts, renewalSteps),
    ...onPlatform(observation),
    masters: planned.map(({ renewal }) => renewal),
    mode,
    ...(uninspected.length > 0 && { uninspected }),
    ownTokenExpired: ownToken !== undefined && isTokenExpired(ownToken, now),
  };
  const plan = planRenewal({ cluster, pins: params }, { all, reached, nowMs });
  const evidence = reached.flatMap(evidenceOf);
  return propose(plan, evidence);
}

function checkPods({ observation }: RenewalDecision, { node, kubelet }: MasterRenewal) {
  const target = observation.masters.find(({ name }) => name === node);
  if (kubelet && target?.kubelet.known === false) {
    const because = `the static pods on ${node} are unknown, and a restarted kubelet might replace them`;
    return preflightFailure('EvidenceIncomplete', because, [factOf(target.kubelet, node, () => '')]);
  }
  return target && (checkEtcdData({ target }) ?? (kubelet ? checkManifests({ target }) : undefined));
}

/** The cluster must not be reported healthy while a master was not inspected. */
function nothingDue({ masters }: CertificatesInspection, reached: Master[]): Refuse {
  for (const { name, seen } of masters) {
    if (seen.known) continue;
    const reason = seen.cause === 'NodeUnreachable' ? seen.cause : 'EvidenceIncomplete';
    return refuse(reason, `${name} could not be inspected: ${seen.why}`, [factOf(seen, name, () => '')]);
  }
  const evidence = reached.flatMap(evidenceOf);
  const empty = reached.find(({ certificates }) => certificates.length === 0);
  if (empty) return refuse('EvidenceIncomplete', `no certificates were found on ${empty.name}`, evidence);
  const failure = firstOf(reached, checkRuntime);
  if (failure) return refuseFor(failure);
  return refuse('CertificatesValid', `no certificate expires within ${warningDays} days`, evidence);
}

function firstOf<T>(
  subjects: T[],
  check: (subject: T) => RenewalPreflightFailure | undefined,
): RenewalPreflightFailure | undefined {
  return subjects.map(check).find((failure) => failure !== undefined);
}
