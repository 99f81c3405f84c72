import { type Evidence, evidenceFrom } from '../../cluster/reading.ts';
import { sizeOf } from '../../text.ts';
import type { InspectedKubelet, InspectedNode } from './observation.ts';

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
  return [
    `kubelet on ${node}: ${activeState} (${subState}), result ${result}, started ${startedAt}; ${running}`,
    `port 10248: ${healthz}; ${runtime.unit}: ${runtime.state}`,
    `kubelet certificate accepted by the API server (checked from ${node}): ${api.accepted}${api.accepted === 'yes' && api.detail ? ` (${api.detail})` : ''}`,
    `${disk.path}: ${sizeOf(disk.freeBytes)} free${disk.writable ? '' : ', not writable'}`,
  ];
}
