import type { ApiFaults } from '../../cluster/kubelet-evidence.ts';
import { preflightFailure } from '../../run/refusals.ts';
import { listOf, sizeOf } from '../../text.ts';
import { nodeFacts } from './facts.ts';
import type { InspectedKubelet, InspectedNode } from './observation.ts';
import type { KubeletRestartPreflightFailure } from './refusals.ts';
import type { Stall } from './stall.ts';

/** Preflight checks for conditions on the node that make a restart unsafe or useless. */

export interface StalledNode {
  node: InspectedNode;
  seen: InspectedKubelet;
  stall: Stall;
}

type CheckResult = KubeletRestartPreflightFailure | undefined;

function fail(
  { node }: StalledNode,
  reason: KubeletRestartPreflightFailure['reason'],
  because: string,
  facts: string[] = [],
): KubeletRestartPreflightFailure {
  const { source } = node.kubelet;
  return preflightFailure(
    reason,
    because,
    [...facts, ...nodeFacts(node)].map((fact) => ({ fact, source })),
  );
}

export function checkUnit(stalled: StalledNode): CheckResult {
  const { node, seen, stall } = stalled;
  const { loadState } = seen.unit;
  if (loadState === 'masked') return fail(stalled, 'KubeletMasked', `the kubelet on ${node.name} is masked`);
  if (loadState !== 'loaded')
    return fail(
      stalled,
      'KubeletNotInstalled',
      `${node.name} has no usable kubelet.service unit (it is ${loadState})`,
    );
  if (stall.runtime?.unit === '')
    return fail(
      stalled,
      'EvidenceIncomplete',
      `could not identify the container runtime unit on ${node.name}`,
    );
  if (stall.kubelet !== 'starting') return undefined;
  return fail(stalled, 'KubeletStarting', `the kubelet on ${node.name} is starting or crash-looping`);
}

export function checkCertificate(stalled: StalledNode): CheckResult {
  const { node, seen } = stalled;
  const fault =
    seen.certificateFault ?? (seen.api.accepted === 'rejected' ? 'the API server rejects it' : undefined);
  if (fault === undefined) return undefined;
  return fail(
    stalled,
    'CertificateUnusable',
    `the client certificate of the kubelet on ${node.name} cannot be used: ${fault}`,
  );
}

const connectivityAdvice: Record<keyof ApiFaults, string> = {
  dns: 'DNS resolution fails; check the DNS server that the node uses',
  refused: 'the connection is refused; check the load balancer and its backends',
  timedOut: 'requests time out; check the network, firewall and load balancer between them',
  unroutable: "there is no route to the server; check the node's network",
  certificate: 'the node does not trust the server certificate; check what is listening at that address',
  deadConnection: 'the connection closes immediately; check the network path between them',
};

/** A restarted kubelet that cannot reach the API server is no more useful than a hung one. */
export function checkApiConnectivity(stalled: StalledNode): CheckResult {
  const { node, seen } = stalled;
  if (seen.api.accepted !== 'unknown') return undefined;
  const { fault, detail } = seen.api;
  const why = fault === undefined ? 'see the evidence for the error' : connectivityAdvice[fault];
  return fail(stalled, 'NodeCutOff', `${node.name} cannot reach the API server: ${why}`, [
    `checked from ${node.name}: ${detail}`,
  ]);
}

/** Space for the stack dump that a hung kubelet writes to the journal, and for the saved diagnostics. */
const minFreeBytes = 64 * 1024 * 1024;

export function checkDisk(stalled: StalledNode): CheckResult {
  const { node, seen } = stalled;
  const { path, freeBytes, writable } = seen.disk;
  if (!writable) return fail(stalled, 'DiskReadOnly', `${path} on ${node.name} is not writable`);
  if (freeBytes >= minFreeBytes) return undefined;
  return fail(stalled, 'NoRoomForBackup', `${path} on ${node.name} is full`, [
    `${sizeOf(minFreeBytes)} of free space is required`,
  ]);
}

export function checkKillable(stalled: StalledNode): CheckResult {
  const { node, seen } = stalled;
  const stuckIn = [...new Set(seen.process?.stuckIn)];
  if (stuckIn.length === 0) return undefined;
  const because = `the kubelet on ${node.name} is in uninterruptible sleep and cannot be killed`;
  return fail(stalled, 'StuckInKernel', because, [`threads in state D are blocked in ${listOf(stuckIn)}`]);
}
