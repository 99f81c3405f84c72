import { isLeaseFresh } from '../cluster/kubelet/identity.ts';
import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { components } from '../cluster/programs.ts';
import { known, type Reading, unknown, valueOf } from '../cluster/reading.ts';
import { timedOut } from '../cluster/timed-out.ts';
import { platformOf } from '../platform/index.ts';
import type { Finding, FindingCode } from './finding.ts';
import { etcdMemberFaults } from './possible-causes.ts';
import { faultOf } from './programs.ts';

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

type Readings = (Reading<unknown> | undefined)[];

interface CheckDefinition {
  /** Whether the cluster has this part. Defaults to always. */
  appliesTo?: (observation: Observation) => boolean;
  failsWith: readonly FindingCode[];
  /** Also fails the check, if there is a fault that another check reports. */
  failsIf?: (master: MasterObservation) => boolean;
  /** The check can pass only if all of these are known. */
  needs: (observation: Observation) => Readings;
}

function onMasters(pick: (master: MasterObservation) => Readings): CheckDefinition['needs'] {
  return ({ masters }) => (masters.length === 0 ? [undefined] : masters.flatMap(pick));
}

/** Known only if the reading is known and contains the required evidence. */
function having<T>(reading: Reading<T> | undefined, has: (value: T) => unknown, otherwise: string) {
  return reading?.known && !has(reading.value) ? unknown(otherwise, reading.source) : reading;
}

/** An archive has no host state, but its Nodes have the kubelet's pressure conditions. */
const resources = onMasters(({ host, node }) => [
  host ?? having(node, ({ pressure }) => pressure, 'not reported'),
]);

function hasLocalEtcd({ installation }: Observation): boolean {
  return !installation?.externalEtcd;
}

/** In dependency order. */
const definitions = {
  disks: { failsWith: ['DiskFull', 'DiskReadOnly', 'EtcdDiskSlow'], needs: resources },
  memory: { failsWith: ['NodeUnderPressure'], needs: resources },
  clocks: { failsWith: ['ClockSkew'], needs: onMasters(({ host }) => [host]) },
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
      'NodeDeleted',
      'NodeNotReady',
      'NodeStatusStale',
    ],
    needs: (observation) =>
      onMasters(({ node, kubelet }) => (observation.origin ? [node] : [node, kubelet]))(observation),
  },
  'static pods': {
    failsWith: ['StaticPodFailing', 'MirrorPodMissing', 'ApiServerUnhealthy', 'ComponentErrors'],
    failsIf: (master) => components.some((component) => faultOf(master, component)),
    needs: onMasters(({ programs }) => [
      having(programs, ({ containers }) => containers, 'no containers are listed'),
    ]),
  },
  connections: {
    failsWith: ['ConnectionFailing', 'PodLogsUnavailable', 'ApiEndpointDown', 'NodeUnreachable'],
    needs: (observation) =>
      onMasters(({ host }) => [
        having(
          host,
          ({ connections }) =>
            connections.length > 0 || observation.masters.length === 1 || !hasLocalEtcd(observation),
          'etcd listed no peers',
        ),
      ])(observation),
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
    needs: (observation) =>
      observation.origin
        ? [observation.functions?.certificates]
        : onMasters(({ host }) => [
            having(host, ({ certificates }) => certificates.length, 'none were found'),
          ])(observation),
  },
  etcd: {
    appliesTo: hasLocalEtcd,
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
    needs: onMasters(({ etcd }) => [etcd]),
  },
  'etcd members': {
    appliesTo: hasLocalEtcd,
    failsWith: [
      'EtcdMemberWithoutNode',
      'EtcdMemberNotRejoined',
      'EtcdMemberAddressChanged',
      'EtcdSplit',
      'MastersMoved',
    ],
    needs: ({ masters }) => [masters.find(({ member }) => member?.members.known)?.member?.members],
  },
  'API reads': {
    failsWith: ['ApiUnreachable', 'ApiRequestsFailing'],
    needs: ({ api, origin, workers }) => [origin ? workers : api],
  },
  'API writes': {
    failsWith: ['WritesRefused', 'EtcdOutOfSpace', 'EtcdQuorumLost', 'EtcdNoLeader'],
    needs: (observation) => [recentWrite(observation)],
  },
  admission: {
    failsWith: ['AdmissionFailing', 'PodsDenied'],
    needs: ({ masters }) => [
      masters.find(admitsPods)?.host ?? having(masters[0]?.host, () => false, 'no dry run was admitted'),
    ],
  },
  'aggregated APIs': {
    failsWith: ['AggregatedApiUnavailable'],
    needs: ({ functions }) => [functions?.unavailableApis],
  },
  'controller manager': { failsWith: ['SignerDown'], needs: ({ signer }) => [signer] },
  scheduler: { failsWith: ['SchedulerDown'], needs: ({ functions }) => [functions?.scheduler] },
  operators: {
    appliesTo: (observation) => platformOf(observation).hasOperators,
    failsWith: ['OperatorDegraded', 'UpdateStuck', 'ConfigurationStuck'],
    needs: ({ platform }) => [platform.clusterOperators],
  },
} satisfies Record<string, CheckDefinition>;

export type CheckName = keyof typeof definitions;

function admitsPods({ host }: MasterObservation): boolean {
  return valueOf(host)?.admission.some(({ outcome }) => outcome === 'admitted') === true;
}

function renewsLease({ node, kubelet }: MasterObservation): boolean {
  return kubelet.known && isLeaseFresh(valueOf(node)?.leaseRenewedAt, kubelet.value.nodeTime);
}

/** Every kubelet writes its Lease every ten seconds, so cpr does not have to write anything itself. */
function recentWrite({ masters, signer }: Observation): Reading<unknown> {
  if (masters.some(renewsLease)) return known(true, 'node Leases');
  return having(signer, ({ alive }) => alive, 'no Lease was renewed recently')!;
}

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
  const healthy = observation.origin
    ? coversControlPlane(checks, observation)
    : isEnough(results, observation, findings);
  return { checks, verdict: healthy ? 'healthy' : 'inconclusive', healthy };
}

function isFault({ severity }: Finding): boolean {
  return severity !== 'info';
}

interface CheckResult {
  check: Check;
  /** The check is unknown for a reason that casts no doubt on the cluster. */
  isExcused?: boolean;
}

function runCheck(
  name: CheckName,
  { failsWith, failsIf = () => false, needs }: CheckDefinition,
  observation: Observation,
  findings: Finding[],
): CheckResult {
  const own = findings.filter(({ code }) => failsWith.includes(code));
  if (own.some(isFault) || (findings.some(isFault) && observation.masters.some(failsIf)))
    return { check: { name, status: 'fail' } };
  if (own.some(({ cause }) => cause))
    return { check: { name, status: 'unknown', reason: 'a rollout is in progress' }, isExcused: true };
  const missing = needs(observation).flatMap((reading) =>
    reading?.known ? [] : (reading ?? unknown('no data', '')),
  );
  const [first] = missing;
  if (!first) return { check: { name, status: 'pass' } };
  const isForbidden = missing.every(({ cause }) => cause === 'ApiForbidden');
  const reason = observation.origin ? 'not in the archive' : isForbidden ? 'no permission' : first.why;
  return { check: { name, status: 'unknown', reason }, isExcused: isForbidden };
}

/** A master that reboots for an update cannot be inspected, which leaves most checks unknown. */
function isEnough(results: CheckResult[], { cost }: Observation, findings: Finding[]): boolean {
  if (cost.cutShort === timedOut) return false;
  if (findings.some(({ code }) => code === 'MasterUpdating')) return true;
  const doubtful = results.filter(({ check, isExcused }) => check.status === 'unknown' && !isExcused);
  return doubtful.length <= results.length / 4;
}

/** No archive has evidence for every check, but it must show at least one part of the control plane at work. */
function coversControlPlane(checks: Check[], { masters }: Observation): boolean {
  const passes = (wanted: CheckName) =>
    checks.some(({ name, status }) => name === wanted && status === 'pass');
  const hasKubeletLogs = masters.length > 0 && masters.every(({ kubeletLog }) => kubeletLog?.known);
  return passes('operators') || passes('static pods') || hasKubeletLogs;
}
