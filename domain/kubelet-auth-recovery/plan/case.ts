import { isDurable } from '../../cluster/kubelet/bootstrap.ts';
import { bootstrapPath, isRemovable, kubeconfigPath } from '../../cluster/kubelet/names.ts';
import type { KubeletEvidence } from '../../cluster/observation.ts';
import type { Rung } from '../rungs/rung.ts';
import type { KubeletPins } from './pins.ts';

/** The input to planning. It stays the same as long as the fault does. */
export interface KubeletCase {
  cluster: string;
  node: string;
  /** Must contain nothing volatile: it is part of the approved plan. */
  because: string;
  kubelet: KubeletEvidence;
  pins: KubeletPins;
}

export function rungOf({ pins }: Pick<KubeletCase, 'pins'>): Rung {
  return pins.rung ?? 'R2b';
}

/** Whether the kubelet's own credentials include cluster-admin. Finalizing replaces the bootstrap kubeconfig. */
export function withdrawsAdmin(found: KubeletCase): boolean {
  const held = found.kubelet.adminCredentials.some((path) => isRemovable(path) && path !== bootstrapPath);
  return held && rungOf(found) !== 'R4b';
}

/** No restart is needed if nothing the running kubelet reads changes and it need not write a kubeconfig. */
export function restarts(found: KubeletCase): boolean {
  const rung = rungOf(found);
  if (rung === 'R0') return false;
  return rung !== 'G' || isReadByKubelet(found) || graduatesFirst(found);
}

/** A running kubelet reads its kubeconfig and certificates, and the bootstrap kubeconfig only if it has neither. */
function isReadByKubelet({ kubelet }: Pick<KubeletCase, 'kubelet'>): boolean {
  return kubelet.adminCredentials.some((path) => path === kubeconfigPath || path.endsWith('.pem'));
}

export function graduates({ kubelet, pins }: KubeletCase): boolean {
  if (pins.bootstrapOwed || pins.rung === 'R4b') return false;
  return pins.rung === 'R2b' || pins.rung === 'R4a' || !isDurable(kubelet, pins.server);
}

/** A kubelet without a kubeconfig generates one from the bootstrap kubeconfig, which must be long-lived by then. */
export function graduatesFirst(found: KubeletCase): boolean {
  const { rung, source } = found.pins;
  return (rung === 'R1' || rung === 'G' || rung === 'R3') && graduates(found) && source !== undefined;
}
