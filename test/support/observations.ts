import { masterOf, secondsAfter } from '../../activities/simulator/observations/control-plane.ts';
import type { NodeStatus, Observation, RunOnNode } from '../../domain/cluster/observation.ts';

/** The simulator's observation of three healthy masters. Tests change one thing in it. */
export * from '../../activities/simulator/observations/control-plane.ts';

/** The SHA-256 of each node script by name, as `readPolicy` returns them. */
export const scripts: Record<string, string> = Object.fromEntries(
  [
    'observe-kubelet',
    'read-bootstrap',
    'back-up-kubelet',
    'install-bootstrap',
    'restart-kubelet',
    'restore-kubelet',
    'conclude-run',
    'relink-certificate',
    'make-kubelet-key',
    'install-certificate',
    'withdraw-admin',
    'install-admin',
  ].map((name, index) => [`${name}.sh`, index.toString(16).repeat(64)]),
);

/** The same incident observed later: the kubelet has restarted, and only counters and times differ. */
export function laterObservation(observation: Observation, seconds: number): Observation {
  const later = structuredClone(observation);
  later.at = secondsAfter(observation.at, seconds);
  for (const master of later.masters) {
    if (!master.kubelet.known) continue;
    const kubelet = master.kubelet.value;
    kubelet.nodeTime = later.at;
    kubelet.disk.freeBytes -= 1_000_000;
    if (master.node.known && master.node.value.ready === 'True') {
      master.node.value.leaseRenewedAt = secondsAfter(later.at, -3);
      continue;
    }
    kubelet.unit = {
      ...kubelet.unit,
      startedAt: secondsAfter(later.at, -7),
      restarts: 4,
      invocationId: 'c2',
    };
    kubelet.journal.anonymousForbidden += 97;
  }
  return later;
}

export function nodeOf(observation: Observation, node: string): NodeStatus {
  const reading = masterOf(observation, node).node;
  if (!reading.known) throw new Error(`the Node ${node} is unknown in this fixture`);
  return reading.value;
}

/** What a run leaves on a node if it is terminated after making its backup. */
export function leftoverRun(change: Partial<RunOnNode> = {}): RunOnNode {
  return {
    runId: '0b1c2d3e4f50',
    hasDirectory: true,
    aborted: false,
    holdsBootstrap: false,
    restarts: 0,
    quarantined: 0,
    halfWritten: [],
    ...change,
  };
}
