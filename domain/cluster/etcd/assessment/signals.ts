import { platformOf } from '../../../platform/index.ts';
import { type Evidence, type Reading, valueOf } from '../../reading.ts';
import { hostsOf, includesHost, specMismatches } from '../addresses.ts';
import { certificateFaults } from '../certificates.ts';
import { defaultDataDirectory } from '../names.ts';
import type { ContainerState, EtcdHost, EtcdMaster, EtcdObservation } from '../observation.ts';
import type { ClusterView } from './cluster-view.ts';
import type { MemberState } from './member-state.ts';

/**
 * A piece of evidence and its origin. Two signals are independent only if their origins differ: two wrong values in one
 * pod spec count as one.
 */
export interface Signal extends Evidence {
  origin: 'etcd' | 'pod spec' | 'pod status' | 'machine' | 'files' | 'log' | 'secrets';
}

/** What etcd reports about the member. Required for every cause, but never sufficient. */
export function etcdSignals({ state, member, master }: MemberState, { survivors }: ClusterView): Signal[] {
  const source = survivors.map(({ master: { name } }) => `etcd on ${name}`).join(', ');
  if (state === 'absent') {
    return [{ origin: 'etcd', fact: `no member is listed at an address of ${master.name}`, source }];
  }
  if (state === 'joining')
    return [{ origin: 'etcd', fact: `member ${member?.id} is a learner or has not started`, source }];
  if (state !== 'bad' || !member) return [];
  const fact = `member ${member.id} at ${member.peerUrls.join(', ')} is unreachable from all ${survivors.length} surviving members`;
  return [{ origin: 'etcd', fact, source }];
}

export function addressSignals(
  { master, orphaned, member }: MemberState,
  { masters }: EtcdObservation,
): Signal[] {
  const missing = valueOf(master.host)?.missingAddress;
  if (missing !== undefined)
    return signalsFrom('files', master.host, [
      `etcd is configured for ${missing}, which ${master.name} does not have`,
    ]);
  const mismatches = specMismatches(master, masters);
  // A survivor's pod at an older revision keeps the old address long after recovery, so that alone is not evidence.
  const relevant = mismatches.filter(({ own }) => own || orphaned);
  if (relevant.length === 0) return [];
  const node = valueOf(master.node);
  const signals: Signal[] = relevant.map(({ what, source }) => ({
    origin: 'pod spec',
    fact: `${what}, but the Node has ${node?.internalIps.join(', ') ?? 'none'}`,
    source,
  }));
  const machine = valueOf(master.machine);
  const old =
    orphaned && member ? hostsOf(member.peerUrls) : [...new Set(relevant.map(({ address }) => address))];
  if (machine?.state === 'present' && !old.some((host) => includesHost(machine.addresses, host))) {
    const fact = `Machine ${machine.name} has ${machine.addresses.join(', ')}, not ${old.join(', ')}`;
    signals.push({ origin: 'machine', fact, source: master.machine.source });
  }
  return [...signals, ...logSignals(master, ['addressRefused'])];
}

/** A member's files and logs, which are available even if the operator cannot be read. */
type OnNode = { master: Pick<EtcdMaster, 'name' | 'host'> };

export function dataLostSignals({ master }: OnNode): Signal[] {
  const state = valueOf(master.host)?.data.state;
  const isLost = state === 'empty' || state === 'missing';
  const facts = isLost ? [`${dataPath(master)}/member on ${master.name} is ${state}`] : [];
  return [
    ...logSignals(master, ['dataDestroyed', 'startedEmpty']),
    ...signalsFrom('files', master.host, facts),
  ];
}

export function dataCorruptSignals({ master }: OnNode): Signal[] {
  const faults = valueOf(master.host)?.data.faults ?? [];
  return [...logSignals(master, ['dataCorrupt']), ...signalsFrom('files', master.host, faults)];
}

/** etcd's own log says that it cannot run with the data that it found. */
export function isDataRejected({ log }: EtcdHost): boolean {
  return log.dataCorrupt + log.dataDestroyed + (log.startedEmpty ?? 0) > 0;
}

export function certificateSignals({ master }: MemberState, { at }: EtcdObservation): Signal[] {
  const signals = logSignals(master, ['certificateUnusable', 'certificateRejected']);
  const files = valueOf(master.host)?.certificates;
  if (files && files.state !== 'usable') {
    const state = files.state === 'key-mismatch' ? 'not paired with its key' : files.state;
    const fact = `the member certificate on ${master.name} is ${state} (${files.detail})`;
    signals.push({ origin: 'files', fact, source: master.host.source });
  }
  const faults = certificateFaults(master, at).map(({ fact }) => fact);
  return [...signals, ...signalsFrom('secrets', master.certificates, faults)];
}

export function manifestSignals({ master }: MemberState, observation: EtcdObservation): Signal[] {
  const manifest = valueOf(master.host)?.manifest.state;
  if (manifest === undefined || manifest === 'present' || manifest === 'quarantined') return [];
  const problem = manifest === 'differs' ? 'differs from its revision' : `is ${manifest}`;
  const fact = `${platformOf(observation).layout.etcdManifest} on ${master.name} ${problem}`;
  return [{ origin: 'files', fact, source: master.host.source }, ...podSignals(master)];
}

/** The pod is missing, or its containers keep failing. */
export function podSignals({ name, pod }: EtcdMaster): Signal[] {
  if (valueOf(pod)?.state === 'absent')
    return signalsFrom('pod status', pod, [`pod etcd-${name} does not exist`]);
  const failing = containersOf(pod).filter(isFailing);
  const facts = failing.map((one) => `${one.name} of pod etcd-${name}: ${describeFailure(one)}`);
  return signalsFrom('pod status', pod, facts);
}

export function unreadySignals({ name, pod }: EtcdMaster): Signal[] {
  const isUnready = etcdContainerOf(pod)?.ready === false;
  return isUnready ? signalsFrom('pod status', pod, [`etcd on ${name} is not ready`]) : [];
}

/** Disk faults, which no change to the member can repair. */
export function hostSignals({ master }: MemberState): Signal[] {
  const data = valueOf(master.host)?.data;
  const facts = !data || data.writable ? [] : [`${dataPath(master)} on ${master.name} is not writable`];
  return [...logSignals(master, ['diskFull']), ...signalsFrom('files', master.host, facts)];
}

function dataPath({ host }: OnNode['master']): string {
  return valueOf(host)?.data.path ?? defaultDataDirectory;
}

function signalsFrom(origin: Signal['origin'], { source }: Reading<unknown>, facts: string[]): Signal[] {
  return facts.map((fact) => ({ origin, fact, source }));
}

function logSignals({ name, host }: OnNode['master'], signatures: (keyof EtcdHost['log'])[]): Signal[] {
  const logged = signatures.filter((signature) => (valueOf(host)?.log[signature] ?? 0) > 0);
  const facts = logged.map((signature) => `etcd on ${name} logs: ${logMessages[signature]}`);
  return signalsFrom('log', host, facts);
}

const logMessages: Record<keyof EtcdHost['log'], string> = {
  dataDestroyed: "'dataDir has been destroyed'",
  startedEmpty: 'the member started without its data',
  dataCorrupt: 'WAL or database unreadable',
  addressRefused: "'expected … IP to be <new>, got <old>'",
  certificateUnusable: 'certificate or key cannot be loaded',
  certificateRejected: 'certificate rejected',
  removed: "'the member has been permanently removed from the cluster'",
  diskFull: "'no space left on device'",
};

/** Two restarts can be harmless: a rollout causes one, and a node reboot causes another. */
const crashLoopRestarts = 3;

/** Whether a container keeps failing. A single restart does not count, because the pod may still become ready. */
export function isCrashLooping({ pod }: EtcdMaster): boolean {
  return containersOf(pod).some(isFailing);
}

/** The etcd process exited with an error and has not become ready since. */
export function hasFailed({ pod }: EtcdMaster): boolean {
  const etcd = etcdContainerOf(pod);
  return etcd !== undefined && !etcd.ready && (etcd.lastTermination?.exitCode ?? 0) !== 0;
}

/** etcd does not run, and the kubelet cannot start it. */
export function isStopped({ host, pod }: EtcdMaster): boolean {
  return valueOf(host)?.manifest.state === 'quarantined' && valueOf(pod)?.state === 'absent';
}

function containersOf(pod: EtcdMaster['pod']): ContainerState[] {
  return pod.known && pod.value.state === 'present' ? pod.value.containers : [];
}

function etcdContainerOf(pod: EtcdMaster['pod']): ContainerState | undefined {
  return containersOf(pod).find(({ name }) => name === 'etcd');
}

function isFailing({ state, ready, reason, restarts, lastTermination }: ContainerState): boolean {
  if (reason === 'CrashLoopBackOff') return true;
  const failed = lastTermination !== undefined && lastTermination.exitCode !== 0;
  return (
    !ready && failed && restarts >= crashLoopRestarts && (state !== 'terminated' || reason !== 'Completed')
  );
}

function describeFailure({ reason, state, restarts, lastTermination }: ContainerState): string {
  const ended = lastTermination
    ? `, last exit code ${lastTermination.exitCode} (${lastTermination.reason})`
    : '';
  return `${reason === '' ? state : reason}, ${restarts} restarts${ended}`;
}
