import { during } from '../../../lib/progress.ts';
import { mirrorPods, readyNodes } from '../../cluster/api/health.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { type ManifestFault, removeManifest, restoreManifest } from '../shared/manifest.ts';
import { leaseOf } from '../shared/node-health.ts';

const MANIFEST: ManifestFault = {
  fault: 'signer-stopped',
  file: 'kube-controller-manager-pod.yaml',
  container: 'kube-controller-manager',
};

/** Lease readers allow ten seconds of clock skew. After that, they all consider the lease expired. */
const CLOCK_SKEW_MS = 11_000;

export const signerStopped: Fault = {
  name: MANIFEST.fault,
  sentence: 'kube-controller-manager is not running on any master, so certificates are not signed.',
  symptom: 'Approved CSRs are not issued; the lease kube-system/kube-controller-manager is not renewed.',
  heal: 'Restore the kube-controller-manager manifest on every master.',

  async break(lab, _node, { progress, signal }) {
    await during(progress, 'kube-controller-manager stopped on every master', async () => {
      await Promise.all(lab.masters.map((master) => removeManifest(lab, master, { ...MANIFEST, signal })));
    });
    const text = 'the kube-controller-manager lease has expired';
    const expired = () => leaseExpired(lab, CLOCK_SKEW_MS);
    await showWaiting(progress, text, expired, { withinMs: 120_000, signal, usually: '30 s' });
  },

  async healByForce(lab, _node, { progress, signal }) {
    for (const master of lab.masters) await restoreManifest(lab, master, MANIFEST);
    const text = 'a kube-controller-manager holds its lease';
    const held = async () => (await leaseExpired(lab)) !== true || 'the lease has expired';
    await showWaiting(progress, text, held, { withinMs: 3 * 60_000, signal, usually: '15 s' });
    await waitUntil(text, () => podsOfReadyNodes(lab), { withinMs: 3 * 60_000, signal });
  },
};

async function leaseExpired(lab: Lab, longAgoMs = 0): Promise<true | string> {
  const { renewTime, leaseDurationSeconds = 0 } = await leaseOf(
    lab,
    'kube-system',
    'kube-controller-manager',
  );
  const end = Date.parse(renewTime ?? '') + leaseDurationSeconds * 1000;
  return end + longAgoMs < Date.now() || `the lease is valid until ${new Date(end).toISOString()}`;
}

/** Does not wait for a node that another fault has taken out of the cluster. */
async function podsOfReadyNodes(lab: Lab): Promise<true | string> {
  const pods = await mirrorPods(lab.api);
  const running = pods.filter(({ name, ready }) => ready && name.startsWith(MANIFEST.container));
  const missing = (await readyNodes(lab.api)).filter((node) => !running.some((pod) => pod.node === node));
  return missing.length === 0 || `no ${MANIFEST.container} is Ready on ${missing.join(', ')}`;
}
