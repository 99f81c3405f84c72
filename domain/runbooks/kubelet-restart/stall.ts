import type { InspectedKubelet, InspectedNode } from './observation.ts';

/** The components to restart on a node. */
export interface Stall {
  /** `starting`: starting up or crash-looping, so a restart would not help. */
  kubelet?: 'stopped' | 'hangs' | 'starting';
  /** `unit` is the name of the runtime's systemd unit. */
  runtime?: { unit: string; was: 'stopped' | 'hangs' };
}

/** Undefined if both the kubelet and the container runtime respond. */
export function stallOf({ ready }: Pick<InspectedNode, 'ready'>, seen: InspectedKubelet): Stall | undefined {
  const kubelet = kubeletFault(seen, ready);
  const { unit, state } = seen.runtime;
  if (kubelet === undefined && state === 'answers') return undefined;
  // A kubelet without a certificate needs another runbook, which needs a working runtime. In that case, only the
  // runtime is restarted.
  const needsOtherRunbook = state !== 'answers' && seen.certificateFault !== undefined;
  const stall: Stall = {};
  if (kubelet !== undefined && !needsOtherRunbook) stall.kubelet = kubelet;
  if (state !== 'answers') stall.runtime = { unit, was: state === 'stopped' ? 'stopped' : 'hangs' };
  return stall;
}

function kubeletFault({ unit, healthz }: InspectedKubelet, ready: InspectedNode['ready']): Stall['kubelet'] {
  if (['inactive', 'failed', 'deactivating'].includes(unit.activeState)) return 'stopped';
  if (healthz === 'silent') return 'hangs';
  if (unit.activeState !== 'active') return 'starting';
  // The port may be closed on purpose.
  return healthz === 'refused' && ready !== 'True' ? 'starting' : undefined;
}

/** The last component that the plan restarts. */
export function restarted({ kubelet }: Stall): string {
  return kubelet ? 'kubelet' : 'container runtime';
}

/** Has no final period, and stays the same as long as the fault does. */
export function describeStall(node: string, { kubelet, runtime }: Stall): string {
  const parts: string[] = [];
  if (kubelet !== undefined) parts.push(`the kubelet on ${node} ${kubeletDescriptions[kubelet]}`);
  if (runtime !== undefined)
    parts.push(`the container runtime ${runtime.unit} on ${node} ${runtimeDescriptions[runtime.was]}`);
  return parts.join(', and ');
}

const kubeletDescriptions = {
  stopped: 'is not running',
  hangs: 'is hung: it is running but does not respond',
  starting: 'is starting or crash-looping',
};

const runtimeDescriptions = {
  stopped: 'is not running',
  hangs: 'is hung, so no pod can start or stop there',
};
