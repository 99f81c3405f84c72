import type { Lab } from '../../handle.ts';
import { on } from './node-health.ts';

/** Starts the kubelet, and does not wait for it. */
export async function startKubelet(lab: Lab, node: string): Promise<void> {
  await startUnit(lab, node, 'start');
}

/** Restarts the kubelet, and does not wait for it. */
export async function restartKubelet(lab: Lab, node: string): Promise<void> {
  await startUnit(lab, node, 'restart');
}

export async function stopKubelet(lab: Lab, node: string): Promise<void> {
  await on(lab, node, 'systemctl', 'stop', 'kubelet');
}

/**
 * Resets systemd's start limit first. systemd rejects the sixth start within ten seconds, which two faults can reach
 * on a fast machine, and `--no-block` hides that error.
 */
async function startUnit(lab: Lab, node: string, verb: 'start' | 'restart'): Promise<void> {
  await on(lab, node, 'systemctl', 'reset-failed', 'kubelet');
  await on(lab, node, 'systemctl', verb, '--no-block', 'kubelet');
}

export function runtimeUnit({ runtime }: Lab): string {
  return runtime === 'cri-o' ? 'crio' : runtime;
}

/** Most programs read their files only when they start. */
export async function restartEverything(lab: Lab, node: string): Promise<void> {
  const script = `systemctl stop kubelet; crictl ps -q | xargs -r crictl stop -t 0
    systemctl daemon-reload; systemctl reset-failed; timeout 20 systemctl restart ${runtimeUnit(lab)}
    timeout 20 systemctl start kubelet`;
  await lab.sh(node, ['bash', '-c', script]);
}
