import type { ApiFaults } from '../cluster/kubelet-evidence.ts';
import { objection } from '../run/refusals.ts';
import { listOf, sizeOf } from '../text.ts';
import { nodeFacts } from './facts.ts';
import type { ExaminedNode, KubeletExamined } from './look.ts';
import type { KubeletRestartObjection } from './refusals.ts';
import type { Stall } from './stall.ts';

/** Preflight checks for conditions on the node that make a restart unsafe or useless. */

export interface Stalled {
  node: ExaminedNode;
  seen: KubeletExamined;
  stall: Stall;
}

type Answer = KubeletRestartObjection | undefined;

function object(
  { node }: Stalled,
  reason: KubeletRestartObjection['reason'],
  because: string,
  facts: string[] = [],
): KubeletRestartObjection {
  const { source } = node.kubelet;
  return objection(
    reason,
    because,
    [...facts, ...nodeFacts(node)].map((fact) => ({ fact, source })),
  );
}

export function unitObjection(found: Stalled): Answer {
  const { node, seen, stall } = found;
  const { loadState } = seen.unit;
  if (loadState === 'masked') return object(found, 'KubeletMasked', `the kubelet on ${node.name} is masked`);
  if (loadState !== 'loaded')
    return object(
      found,
      'KubeletNotInstalled',
      `${node.name} has no usable kubelet.service unit (it is ${loadState})`,
    );
  if (stall.runtime?.unit === '')
    return object(
      found,
      'EvidenceIncomplete',
      `could not identify the container runtime unit on ${node.name}`,
    );
  if (stall.kubelet !== 'starting') return undefined;
  return object(found, 'KubeletStarting', `the kubelet on ${node.name} is starting or crash-looping`);
}

export function certificateObjection(found: Stalled): Answer {
  const { node, seen } = found;
  const fault =
    seen.certificateFault ?? (seen.api.accepted === 'rejected' ? 'the API server rejects it' : undefined);
  if (fault === undefined) return undefined;
  return object(
    found,
    'CertificateUnusable',
    `the client certificate of the kubelet on ${node.name} cannot be used: ${fault}`,
  );
}

const inTheWay: Record<keyof ApiFaults, string> = {
  dns: 'DNS resolution fails; check the DNS server that the node uses',
  refused: 'the connection is refused; check the load balancer and its backends',
  timedOut: 'requests time out; check the network, firewall and load balancer between them',
  unroutable: "there is no route to the server; check the node's network",
  certificate: 'the node does not trust the server certificate; check what is listening at that address',
  deadConnection: 'the connection closes immediately; check the network path between them',
};

/** A restarted kubelet that cannot reach the API server is no more useful than a hung one. */
export function wayObjection(found: Stalled): Answer {
  const { node, seen } = found;
  if (seen.api.accepted !== 'unknown') return undefined;
  const { fault, detail } = seen.api;
  const why = fault === undefined ? 'see the evidence for the error' : inTheWay[fault];
  return object(found, 'NodeCutOff', `${node.name} cannot reach the API server: ${why}`, [
    `checked from ${node.name}: ${detail}`,
  ]);
}

/** Space for the stack dump that a hung kubelet writes to the journal, and for the saved diagnostics. */
const roomAtLeast = 64 * 1024 * 1024;

export function diskObjection(found: Stalled): Answer {
  const { node, seen } = found;
  const { path, freeBytes, writable } = seen.disk;
  if (!writable) return object(found, 'DiskReadOnly', `${path} on ${node.name} is not writable`);
  if (freeBytes >= roomAtLeast) return undefined;
  return object(found, 'NoRoomForBackup', `${path} on ${node.name} is full`, [
    `${sizeOf(roomAtLeast)} of free space is required`,
  ]);
}

export function kernelObjection(found: Stalled): Answer {
  const { node, seen } = found;
  const stuckIn = [...new Set(seen.process?.stuckIn)];
  if (stuckIn.length === 0) return undefined;
  const because = `the kubelet on ${node.name} is in uninterruptible sleep and cannot be killed`;
  return object(found, 'StuckInKernel', because, [`threads in state D are blocked in ${listOf(stuckIn)}`]);
}
