import { missingMirrorPods, notReady } from '../../../lab/cluster/api/health.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { isOwnIdentity } from '../../../lab/faults/shared/kubelet-credential.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';

const options = { progress: silentProgress() };
const PODS_PER_MASTER = 4;
/** If creating a mirror pod fails, the kubelet retries within 90 s and writes the status 10 s later. */
const MIRROR_PODS_MS = 240_000;

/**
 * Applies a fault to a healthy lab and runs `work`. Reverts the fault if `work` did not repair it, so that a failed
 * test does not affect the next.
 */
export async function whileBroken<T>(
  lab: Lab,
  fault: string,
  node: string,
  work: () => Promise<T>,
): Promise<T> {
  await requireHealthy(lab);
  const known = faultNamed(fault);
  let isDone = false;
  try {
    await known.break(lab, node, options);
    const result = await work();
    isDone = true;
    return result;
  } finally {
    // After a failure, even a healthy kubelet may still have temporary credentials.
    if (!isDone || (await checkMaster(lab, node).catch(String)) !== true)
      await known.healByForce(lab, node, options);
  }
}

/** Applies an additional fault while `work` runs, and always reverts it. */
export async function withFault<T>(
  lab: Lab,
  fault: string,
  node: string,
  work: () => Promise<T>,
): Promise<T> {
  const known = faultNamed(fault);
  try {
    await known.break(lab, node, options);
    return await work();
  } finally {
    await known.healByForce(lab, node, options);
  }
}

/**
 * Waits for healthy masters, because a restarted kubelet briefly reports its pods as not ready. Also removes the
 * leftovers of earlier tests, many of which terminate their run; they would show up as findings.
 */
export async function requireHealthy(lab: Lab): Promise<void> {
  for (const master of lab.masters) {
    await lab.sh(master, ['rm', '-rf', '/var/lib/kubelet-recovery']);
    const what = `${master} is healthy before the test starts`;
    await waitUntil(what, () => checkMaster(lab, master), { withinMs: MIRROR_PODS_MS });
  }
}

/** True if the master is healthy, otherwise the reason. Also checks the kubelet, because Ready lags by 45 s. */
async function checkMaster(lab: Lab, node: string): Promise<true | string> {
  if (!(await isOwnIdentity(lab, node))) return "no client certificate with the node's identity";
  const { stdout } = await lab.sh(node, ['systemctl', 'is-active', 'kubelet']);
  if (stdout.trim() !== 'active') return `kubelet ${stdout.trim()}`;
  const ready = await notReady(lab.api, [node]);
  return ready === true ? missingMirrorPods(lab.api, PODS_PER_MASTER, node) : ready;
}
