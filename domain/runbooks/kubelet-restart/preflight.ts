import { componentOfPod } from '../../cluster/host/programs.ts';
import type { ApiFaults } from '../../cluster/kubelet/evidence.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { respondsLocally } from '../../diagnosis/programs.ts';
import { checkManifests } from '../../run/preflight/masters.ts';
import type { PriorFaults } from '../../run/prior-faults.ts';
import { preflightFailure } from '../../run/refusals.ts';
import { listOf, sizeOf } from '../../text.ts';
import { evidenceOf, type InspectedKubelet, type InspectedNode } from './observation.ts';
import type { KubeletRestartPreflightFailure } from './refusals.ts';
import type { Stall } from './stall.ts';

export interface StalledNode {
  node: InspectedNode;
  seen: InspectedKubelet;
  stall: Stall;
  priorFaults: PriorFaults;
}

type CheckResult =
  | { reason: KubeletRestartPreflightFailure['reason']; because: string; fact?: string }
  | undefined;

/** Checks for conditions on the node that make a restart unsafe or useless. */
export function checkNode(stalled: StalledNode): KubeletRestartPreflightFailure | undefined {
  const failure =
    checkUnit(stalled) ??
    checkCertificate(stalled) ??
    checkApiConnectivity(stalled) ??
    checkDisk(stalled) ??
    checkKillable(stalled);
  if (!failure) return undefined;
  const { reason, because, fact } = failure;
  const own = fact === undefined ? [] : [{ fact, source: stalled.node.kubelet.source }];
  return preflightFailure(reason, because, [...own, ...evidenceOf(stalled.node)]);
}

function checkUnit({ node: { name }, seen, stall }: StalledNode): CheckResult {
  const { loadState } = seen.unit;
  if (loadState === 'masked') return { reason: 'KubeletMasked', because: `the kubelet on ${name} is masked` };
  if (loadState !== 'loaded') {
    const because = `${name} has no usable kubelet.service unit (it is ${loadState})`;
    return { reason: 'KubeletNotInstalled', because };
  }
  if (stall.runtime?.unit === '') {
    const because = `could not identify the container runtime unit on ${name}`;
    return { reason: 'EvidenceIncomplete', because };
  }
  if (stall.kubelet !== 'starting') return undefined;
  return { reason: 'KubeletStarting', because: `the kubelet on ${name} is starting or crash-looping` };
}

function checkCertificate({ node, seen, stall, priorFaults }: StalledNode): CheckResult {
  if (priorFaults.cannotReport && !stall.kubelet) return undefined;
  const fault =
    seen.certificateFault ?? (seen.api.accepted === 'rejected' ? 'the API server rejects it' : undefined);
  if (fault === undefined) return undefined;
  const because = `the client certificate of the kubelet on ${node.name} cannot be used: ${fault}`;
  return { reason: 'CertificateUnusable', because };
}

const connectivityAdvice: Record<keyof ApiFaults, string> = {
  dns: 'DNS resolution fails; check the DNS server that the node uses',
  refused: 'the connection is refused; check the load balancer and its backends',
  timedOut: 'requests time out; check the network, firewall and load balancer between them',
  unroutable: "there is no route to the server; check the node's network",
  certificate: 'the node does not trust the server certificate; check what is listening at that address',
  deadConnection: 'the connection closes immediately; check the network path between them',
};

/**
 * A restart does not help a kubelet that cannot reach the API server. The exception is a prior fault that keeps the
 * kubelet from reporting, because repairing that fault needs a working kubelet.
 */
function checkApiConnectivity({ node, seen, priorFaults }: StalledNode): CheckResult {
  if (seen.api.accepted !== 'unknown' || priorFaults.cannotReport) return undefined;
  const { fault, detail } = seen.api;
  const why = fault === undefined ? 'see the evidence for the error' : connectivityAdvice[fault];
  const because = `${node.name} cannot reach the API server: ${why}`;
  return { reason: 'NodeCutOff', because, fact: `checked from ${node.name}: ${detail}` };
}

/** Space for the stack dump that a hung kubelet writes to the journal, and for the saved diagnostics. */
const minFreeBytes = 64 * 1024 * 1024;

function checkDisk({ node, seen }: StalledNode): CheckResult {
  const { path, freeBytes, writable } = seen.disk;
  if (!writable) return { reason: 'DiskReadOnly', because: `${path} on ${node.name} is not writable` };
  if (freeBytes >= minFreeBytes) return undefined;
  const fact = `${sizeOf(minFreeBytes)} of free space is required`;
  return { reason: 'NoRoomForBackup', because: `${path} on ${node.name} is full`, fact };
}

function checkKillable({ node, seen }: StalledNode): CheckResult {
  const stuckIn = [...new Set(seen.process?.stuckIn)];
  if (stuckIn.length === 0) return undefined;
  const because = `the kubelet on ${node.name} is in uninterruptible sleep and cannot be killed`;
  return { reason: 'StuckInKernel', because, fact: `threads in state D are blocked in ${listOf(stuckIn)}` };
}

/**
 * Checks that no working static pod would be stopped or replaced once the kubelet works again. A hung or stopped
 * runtime cannot list its pods, and stopping CRI-O also stops the kubelet, so the mirror pods show which manifests
 * existed before.
 */
export function checkStaticPods(
  { node, stall, priorFaults }: StalledNode,
  target: MasterObservation,
): KubeletRestartPreflightFailure | undefined {
  const kubelet = valueOf(target.kubelet);
  if (!kubelet)
    return preflightFailure('EvidenceIncomplete', `could not read the manifests on ${node.name}`, [
      factOf(target.kubelet, node.name, () => ''),
    ]);
  if (stall.runtime === undefined) return checkManifests({ target });
  const pods = valueOf(target.mirrorPods);
  const hasManifest = (name: string) => kubelet.manifests.some(({ podName }) => podName === name);
  if (!pods && priorFaults.cannotReport && ['etcd', 'kube-apiserver'].every(hasManifest)) return undefined;
  if (!pods)
    return preflightFailure('EvidenceIncomplete', `could not read the static pods on ${node.name}`, [
      { fact: `${node.name}: mirror pods unknown`, source: target.mirrorPods.source },
    ]);
  const expected = new Set(kubelet.manifests.map(({ podName }) => `${podName}-${node.name}`));
  // A pod that is down loses nothing, and its manifest cannot be restored while the runtime hangs.
  const isDown = (name: string) => {
    const component = componentOfPod(name, node.name);
    return component !== undefined && respondsLocally(target, component) === false;
  };
  const orphaned = pods.filter(({ name }) => !expected.has(name) && !isDown(name));
  if (orphaned.length === 0) return undefined;
  return preflightFailure(
    'ManifestChanged',
    `static pods on ${node.name} no longer have a manifest, so the kubelet would stop them as soon as the runtime responds`,
    orphaned.map(({ namespace, name }) => ({
      fact: `${namespace}/${name} has a mirror pod but no manifest`,
      source: target.mirrorPods.source,
    })),
  );
}
