import { hasTimedOut } from '../../cluster/cost.ts';
import { components } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { unknown, valueOf } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import { seesEtcdMembers } from '../../platform/installation.ts';
import type { Finding, FindingCode } from '../finding.ts';
import { etcdMemberFaults } from '../findings/etcd/member.ts';
import { faultOf } from '../programs.ts';
import * as evidence from './check-evidence.ts';

/** The result of one functional check. */
export interface Check {
  name: CheckName;
  status: 'pass' | 'fail' | 'unknown';
  /** Why the status is unknown. */
  reason?: string;
}

export interface HealthVerdict {
  /** Absent if the observation is from a version without functional checks, or of another platform. */
  checks?: Check[];
  /** `inconclusive`: no fault was found, but there is too little evidence to call the cluster healthy. */
  verdict: 'healthy' | 'unhealthy' | 'inconclusive';
  healthy: boolean;
}

interface CheckDefinition {
  /** Whether the cluster has this part. Defaults to always. */
  appliesTo?: (observation: Observation) => boolean;
  failsWith: readonly FindingCode[];
  /**
   * Fails the check if it is true for any master and the cluster has a fault, even one that belongs to another check.
   */
  failsIf?: (master: MasterObservation) => boolean;
  /** The check can pass only if all of these are known. */
  needs: evidence.Needs;
  /** These rollouts restart the part on one master, so the evidence from the other masters is enough. */
  restartedBy?: readonly FindingCode[];
}

/** In dependency order. */
const definitions = {
  disks: { failsWith: ['DiskFull', 'DiskReadOnly', 'EtcdDiskSlow'], needs: evidence.disks },
  memory: { failsWith: ['NodeUnderPressure'], needs: evidence.memory },
  clocks: { failsWith: ['ClockSkew'], needs: evidence.onMasters(({ host }) => [host]) },
  kubelets: {
    failsWith: [
      'ContainerRuntimeFailing',
      'ContainerRuntimeHung',
      'KubeletCrashLooping',
      'KubeletStopped',
      'KubeletHung',
      'KubeletCutOff',
      'KubeletClientCredentialLost',
      'KubeletAuthenticationFault',
      'MasterReset',
      'NodeNameChanged',
      'NodeDeleted',
      'NodeNotReady',
      'NodeStatusStale',
    ],
    needs: evidence.kubelets,
  },
  'static pods': {
    failsWith: [
      'StaticPodFailing',
      'StaticPodMisconfigured',
      'MirrorPodMissing',
      'ApiServerUnhealthy',
      'ComponentErrors',
    ],
    failsIf: (master) => components.some((component) => faultOf(master, component)),
    needs: evidence.staticPods,
    restartedBy: ['EtcdRollOut', 'RevisionRollOut'],
  },
  connections: {
    failsWith: ['ConnectionFailing', 'PodLogsUnavailable', 'ApiEndpointDown', 'NodeUnreachable'],
    needs: evidence.connections,
  },
  certificates: {
    failsWith: [
      'ControlPlaneCertificateInvalid',
      'ControlPlaneCertificatesExpired',
      'ControlPlaneCertificatesExpiring',
      'RenewedCertificatesNotLoaded',
      'KubeletCertificateEnding',
      'ClusterWasOff',
    ],
    needs: evidence.certificates,
  },
  etcd: {
    appliesTo: seesEtcdMembers,
    failsWith: [
      ...etcdMemberFaults,
      'EtcdMemberUnhealthy',
      'EtcdOutOfSpace',
      'EtcdDataInconsistent',
      'EtcdStartedEmpty',
      'EtcdDataUnreadable',
      'EtcdQuorumLost',
      'EtcdNoLeader',
    ],
    failsIf: ({ etcd }) => valueOf(etcd)?.healthy === false,
    needs: evidence.etcd,
    restartedBy: ['EtcdRollOut'],
  },
  'etcd members': {
    appliesTo: seesEtcdMembers,
    failsWith: [
      'EtcdMemberWithoutNode',
      'EtcdMemberNotRejoined',
      'EtcdMemberAddressChanged',
      'EtcdSplit',
      'MastersMoved',
      'MasterReset',
      'EtcdPeerUrlStale',
    ],
    needs: evidence.etcdMembers,
  },
  'API reads': {
    failsWith: [
      'ApiUnreachable',
      'ApiRequestsFailing',
      'ServiceAccountKeysDiffer',
      'DefaultPermissionsMissing',
    ],
    needs: ({ api, origin, workers }) => [origin ? workers : api],
  },
  'API writes': {
    failsWith: ['WritesRefused', 'EtcdOutOfSpace', 'EtcdQuorumLost', 'EtcdNoLeader'],
    needs: evidence.apiWrites,
  },
  admission: {
    failsWith: ['AdmissionFailing', 'PodsDenied'],
    needs: evidence.admission,
  },
  'aggregated APIs': {
    failsWith: ['AggregatedApiUnavailable'],
    needs: ({ functions }) => [functions?.unavailableApis],
  },
  'controller manager': { failsWith: ['SignerDown'], needs: ({ signer }) => evidence.leaderIn(signer) },
  scheduler: {
    failsWith: ['SchedulerDown'],
    needs: ({ functions }) => evidence.leaderIn(functions?.scheduler),
  },
  operators: {
    appliesTo: (observation) => platformOf(observation).extraChecks.includes('operators'),
    failsWith: ['OperatorDegraded', 'UpdateStuck', 'ConfigurationStuck'],
    needs: evidence.operators,
  },
} satisfies Record<string, CheckDefinition>;

export type CheckName = keyof typeof definitions;

/** During an update, these findings are informational. Their check is unknown, because the part is not working. */
const toleratedInUpdate: FindingCode[] = [
  'NodeNotReady',
  'ApiServerUnhealthy',
  'StaticPodFailing',
  'AggregatedApiUnavailable',
  'OperatorDegraded',
];

/** Runs the functional checks. A cluster is healthy only if it has no fault and enough checks pass. */
export function verdictOf(observation: Observation, findings: Finding[]): HealthVerdict {
  const hasFault = findings.some(isFault);
  if (!observation.functions || observation.installation?.mismatch)
    return { verdict: hasFault ? 'unhealthy' : 'healthy', healthy: !hasFault };
  const results = Object.entries<CheckDefinition>(definitions)
    .filter(([, { appliesTo }]) => appliesTo?.(observation) ?? true)
    .map(([name, definition]) => runCheck(name as CheckName, definition, observation, findings));
  const checks = results.map(({ check }) => check);
  if (hasFault) return { checks, verdict: 'unhealthy', healthy: false };
  const healthy = observation.origin ? coversControlPlane(checks) : isEnough(results, observation, findings);
  return { checks, verdict: healthy ? 'healthy' : 'inconclusive', healthy };
}

function isFault({ severity }: Finding): boolean {
  return severity !== 'info';
}

interface CheckResult {
  check: Check;
  /** The check is unknown for a reason that casts no doubt on the cluster. */
  isExcused?: boolean;
  /** The cluster cannot be called healthy while the check is unknown. */
  isEssential?: boolean;
}

function runCheck(
  name: CheckName,
  definition: CheckDefinition,
  observation: Observation,
  findings: Finding[],
): CheckResult {
  const { failsWith, failsIf = () => false, needs } = definition;
  const own = findings.filter(({ code }) => failsWith.includes(code));
  if (own.some(isFault) || (findings.some(isFault) && observation.masters.some(failsIf)))
    return { check: { name, status: 'fail' } };
  if (own.some(({ cause, code }) => cause ?? toleratedInUpdate.includes(code))) return duringRollout(name);
  const missing = needs(observation).flatMap((reading) =>
    reading?.known ? [] : (reading ?? unknown('no data', '')),
  );
  const [first] = missing;
  if (!first) return { check: { name, status: 'pass' } };
  if (passesOutsideRollout(definition, observation, findings)) return duringRollout(name);
  const isForbidden = missing.every(({ cause }) => cause === 'ApiForbidden');
  const isNotGathered = observation.origin && !('isInsufficient' in first);
  const why = isForbidden ? 'no permission' : first.why;
  const reason = isNotGathered ? 'not in the archive' : why;
  return {
    check: { name, status: 'unknown', reason },
    isExcused: isForbidden,
    isEssential: essential.has(name) || missing.some((one) => 'isEssential' in one),
  };
}

function duringRollout(name: CheckName): CheckResult {
  return { check: { name, status: 'unknown', reason: 'a rollout is in progress' }, isExcused: true };
}

function passesOutsideRollout(
  { needs, restartedBy = [] }: CheckDefinition,
  observation: Observation,
  findings: Finding[],
): boolean {
  const restarting = findings.filter(({ code }) => restartedBy.includes(code)).map(({ node }) => node);
  const masters = observation.masters.filter(({ name }) => !restarting.includes(name));
  return needs({ ...observation, masters }).every((reading) => reading?.known);
}

/** The cluster cannot be reported as healthy while one of these checks is unknown. */
const essential = new Set<CheckName>(['etcd', 'API writes']);

/** A master that reboots for an update cannot be inspected, which leaves most checks unknown. */
function isEnough(results: CheckResult[], { cost }: Observation, findings: Finding[]): boolean {
  if (hasTimedOut(cost)) return false;
  if (findings.some(({ code }) => code === 'MasterUpdating')) return true;
  const doubtful = results.filter(({ check, isExcused }) => check.status === 'unknown' && !isExcused);
  return doubtful.length <= results.length / 4 && !doubtful.some(({ isEssential }) => isEssential);
}

/** No archive has evidence for every check, but it must show at least one part of the control plane at work. */
function coversControlPlane(checks: Check[]): boolean {
  return checks.some(({ name, status }) => status === 'pass' && ['operators', 'static pods'].includes(name));
}
