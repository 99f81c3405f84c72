import { type Evidence, valueOf } from '../../reading.ts';
import { hostsOf, includesHost } from '../addresses.ts';
import { certificateFaults } from '../certificates.ts';
import { specMismatches } from '../mismatch.ts';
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
  if (state !== 'bad' || !member) return [];
  const fact = `member ${member.id} at ${member.peerUrls.join(', ')} is unreachable from all ${survivors.length} surviving members`;
  return [{ origin: 'etcd', fact, source }];
}

export function addressSignals(
  { master, orphaned, member }: MemberState,
  { masters }: EtcdObservation,
): Signal[] {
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
  if (
    machine?.state === 'present' &&
    !machine.addresses.some((one) => old.some((host) => includesHost([one], host)))
  ) {
    const fact = `Machine ${machine.name} has ${machine.addresses.join(', ')}, not ${old.join(', ')}`;
    signals.push({ origin: 'machine', fact, source: master.machine.source });
  }
  return [...signals, ...logSignals(master, ['addressRefused'])];
}

/** A member's files and logs, which are available even if the operator cannot be read. */
type OnNode = { master: Pick<EtcdMaster, 'name' | 'host'> };

export function dataLostSignals({ master }: OnNode): Signal[] {
  const host = valueOf(master.host);
  const signals = logSignals(master, ['dataDestroyed']);
  if (!host || host.data.state === 'present') return signals;
  const fact = `/var/lib/etcd/member on ${master.name} is ${host.data.state}`;
  return [...signals, { origin: 'files', fact, source: master.host.source }];
}

export function dataCorruptSignals({ master }: OnNode): Signal[] {
  const faults = valueOf(master.host)?.data.faults ?? [];
  const files = faults.map((fact): Signal => ({ origin: 'files', fact, source: master.host.source }));
  return [...logSignals(master, ['dataCorrupt']), ...files];
}

export function certificateSignals({ master }: MemberState, { at }: EtcdObservation): Signal[] {
  const signals = logSignals(master, ['certificateUnusable', 'certificateRejected']);
  const files = valueOf(master.host)?.certificates;
  if (files && files.state !== 'usable') {
    const state = files.state === 'key-mismatch' ? 'not paired with its key' : files.state;
    const fact = `the member certificate on ${master.name} is ${state} (${files.detail})`;
    signals.push({ origin: 'files', fact, source: master.host.source });
  }
  const faults = certificateFaults(master, at);
  const { source } = master.certificates;
  return [...signals, ...faults.map(({ fact }): Signal => ({ origin: 'secrets', fact, source }))];
}

export function manifestSignals({ master }: MemberState): Signal[] {
  const manifest = valueOf(master.host)?.manifest.state;
  if (manifest === undefined || manifest === 'present') return [];
  const fact = `/etc/kubernetes/manifests/etcd-pod.yaml on ${master.name} ${manifest === 'differs' ? 'differs from its revision' : `is ${manifest}`}`;
  return [{ origin: 'files', fact, source: master.host.source }, ...podSignals(master)];
}

/** The pod is missing, or its containers keep failing. */
export function podSignals({ name, pod }: EtcdMaster): Signal[] {
  const seen = valueOf(pod);
  if (!seen) return [];
  const { source } = pod;
  if (seen.state === 'absent')
    return [{ origin: 'pod status', fact: `pod etcd-${name} does not exist`, source }];
  return seen.containers.filter(isFailing).map((container) => ({
    origin: 'pod status',
    fact: `${container.name} of pod etcd-${name}: ${describeFailure(container)}`,
    source,
  }));
}

/** Disk faults, which no change to the member can repair. */
export function hostSignals({ master }: MemberState): Signal[] {
  const data = valueOf(master.host)?.data;
  const full = logSignals(master, ['diskFull']);
  if (!data || data.writable) return full;
  const fact = `/var/lib/etcd on ${master.name} is not writable`;
  return [...full, { origin: 'files', fact, source: master.host.source }];
}

function logSignals({ name, host }: OnNode['master'], signatures: (keyof EtcdHost['log'])[]): Signal[] {
  const log = valueOf(host)?.log;
  if (!log) return [];
  return signatures
    .filter((signature) => log[signature] > 0)
    .map((signature) => ({
      origin: 'log',
      fact: `etcd on ${name} logs: ${logMessages[signature]}`,
      source: host.source,
    }));
}

const logMessages: Record<keyof EtcdHost['log'], string> = {
  dataDestroyed: "'dataDir has been destroyed'",
  dataCorrupt: 'WAL or database unreadable',
  addressRefused: "'expected … IP to be <new>, got <old>'",
  certificateUnusable: 'certificate or key cannot be loaded',
  certificateRejected: 'certificate rejected',
  removed: "'the member has been permanently removed from the cluster'",
  diskFull: "'no space left on device'",
};

/** A rollout restarts a container once, and a node reboot restarts it again. */
const crashLoopRestarts = 3;

/** A pod that just restarted may still become ready. */
export function isCrashLooping({ pod }: EtcdMaster): boolean {
  const seen = valueOf(pod);
  return seen?.state === 'present' && seen.containers.some(isFailing);
}

/** The etcd process exited with an error and has not become ready since. */
export function hasFailed({ pod }: EtcdMaster): boolean {
  const seen = valueOf(pod);
  const etcd = seen?.state === 'present' ? seen.containers.find(({ name }) => name === 'etcd') : undefined;
  return etcd !== undefined && !etcd.ready && (etcd.lastTermination?.exitCode ?? 0) !== 0;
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
