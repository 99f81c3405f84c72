import type { ApiFaults, BlockingUnit, KubeletUnit } from '../../cluster/kubelet/evidence.ts';
import { type Evidence, evidenceFrom, type Reading, type Unknown } from '../../cluster/reading.ts';
import { sizeOf } from '../../text.ts';

/**
 * A detailed observation of kubelets that may be stopped or hung, collected on the nodes. Covers the named node, or
 * all masters plus the worker nodes that are not Ready.
 */
export interface KubeletsInspection {
  /** If set, it is unknown which nodes are Ready or cordoned, and no worker node was inspected. */
  nodesUnread?: Unknown;
  nodes: InspectedNode[];
  /** Worker nodes that are not Ready and were skipped because there are too many for one observation. */
  notExamined: number;
}

export interface InspectedNode {
  name: string;
  isMaster: boolean;
  /** `spec.unschedulable` */
  cordoned: boolean;
  ready: 'True' | 'False' | 'Unknown';
  /** Unknown if the node has no address, SSH fails, or the host key is unknown. */
  kubelet: Reading<InspectedKubelet>;
}

export interface InspectedKubelet {
  /** By the node's clock, ISO 8601. */
  nodeTime: string;
  /** `loadState`: `masked`, `loaded`, `not-found`. */
  unit: KubeletUnit & { loadState: string };
  /** Port 10248, probed again after ten seconds without a response. `silent`: the same process failed both probes. */
  healthz: 'answers' | 'refused' | 'silent';
  /** The container runtime, probed the same way, and its unit name: `crio`, `containerd`. */
  runtime: { unit: string; state: 'answers' | 'silent' | 'stopped' };
  /**
   * Which processes were unresponsive, and when. This value is passed back to the node scripts. If it is recent and the
   * same processes time out again, the scripts do not wait ten seconds for a second probe.
   */
  hang?: string;
  /** Absent if the kubelet is not running. `stuckIn`: where its threads in uninterruptible sleep (state D) wait. */
  process?: { state: string; threads: number; stuckIn: string[] };
  /** Whether the API server authenticates the kubelet's certificate as this node, checked from the node. */
  api:
    | { accepted: 'yes' | 'rejected'; detail?: string }
    | { accepted: 'unknown'; fault?: keyof ApiFaults; detail: string };
  blocker?: BlockingUnit;
  /** The fault in the client certificate file, if any. */
  certificateFault?: string;
  /** The fullest of the file systems that the kubelet writes to. */
  disk: { path: string; freeBytes: number; writable: boolean };
  /** Diagnostics collected before any restart: the journal's last lines and what the threads wait on. No secrets. */
  traces: string[];
}

/** `InspectedKubelet.hang`, by node. */
export type Hangs = Record<string, string>;

export function hangsIn({ nodes }: KubeletsInspection): Hangs {
  return Object.fromEntries(
    nodes.flatMap(({ name, kubelet }) =>
      kubelet.known && kubelet.value.hang ? [[name, kubelet.value.hang]] : [],
    ),
  );
}

/** Observed facts about one node. They vary between observations, so they are evidence and not part of the plan. */
export function evidenceOf({ name, ready, cordoned, kubelet }: InspectedNode): Evidence[] {
  const node = `Node ${name}: Ready=${ready}${cordoned ? ', cordoned' : ''}`;
  if (!kubelet.known) return evidenceFrom(kubelet.source, [`${node}; not inspected: ${kubelet.why}`]);
  return evidenceFrom(kubelet.source, [node, ...kubeletFacts(name, kubelet.value)]);
}

function kubeletFacts(
  node: string,
  { unit, healthz, runtime, process, api, disk }: InspectedKubelet,
): string[] {
  const { activeState, subState, result, startedAt = 'an unknown time' } = unit;
  const running = process ? `process in state ${process.state}, ${process.threads} threads` : 'no process';
  const apiDetail = api.accepted === 'yes' && api.detail ? ` (${api.detail})` : '';
  const readOnly = disk.writable ? '' : ', not writable';
  return [
    `kubelet on ${node}: ${activeState} (${subState}), result ${result}, started ${startedAt}; ${running}`,
    `port 10248: ${healthz}; ${runtime.unit}: ${runtime.state}`,
    `kubelet certificate accepted by the API server (checked from ${node}): ${api.accepted}${apiDetail}`,
    `${disk.path}: ${sizeOf(disk.freeBytes)} free${readOnly}`,
  ];
}
