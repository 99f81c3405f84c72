import { during } from '../../../lib/progress.ts';
import { sleep, succeeds } from '../../../lib/wait.ts';
import { mirrorPods, readyNodes } from '../../cluster/api/health.ts';
import { CLIENT_SIGNER, listCsrs, SERVING_SIGNER } from '../../cluster/api/signing-requests.ts';
import { BOOTSTRAPPER_USER } from '../../cluster/certificates/cluster-pki.ts';
import { KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import type { Fault } from '../fault.ts';
import {
  deletePending,
  removeCertificates,
  restoreCredential,
  saveCredential,
} from '../shared/kubelet-credential.ts';
import { restartKubelet, startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { type ManifestFault, removeManifest, restoreManifest } from '../shared/manifest.ts';
import { leaseOf, on, untilHealthy } from '../shared/node-health.ts';

const REQUESTS = 2;
/** cpr knows when a kubelet started only to within a few seconds: see `kubeletStartOnApiClock`. */
const APART_MS = 10_000;

export const kubeletRequestsPending: Fault = {
  name: 'kubelet-requests-pending',
  onWorkers: true,
  sentence:
    "The kubelet's client certificate is missing and the kubelet was restarted: two CSRs are pending, and only one is usable.",
  symptom: 'The kubelet has two pending CSRs; if the older CSR is approved, its certificate is never used.',
  heal: 'Restore the certificate and kubeconfig from the off-node backup; restart the kubelet; delete the CSRs.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: client certificate removed`, async () => {
      await saveCredential(lab, node);
      await removeCertificates(lab, node);
    });
    const before = new Set((await pending(lab, node)).map(({ uid }) => uid));
    for (let round = 1; round <= REQUESTS; round++) {
      const text = `${node}: ${round} of ${REQUESTS} CSRs pending`;
      const isSubmitted = async () => {
        const now = (await pending(lab, node)).filter(({ uid }) => !before.has(uid)).length;
        return now >= round || `${now} are pending`;
      };
      if (round > 1) await sleep(APART_MS, signal);
      await restartKubelet(lab, node);
      await showWaiting(progress, text, isSubmitted, { withinMs: 60_000, signal });
    }
  },

  healByForce: restoreCredential,
};

/** Simulates a machine-approver that is down or does not recognize the node's address. */
export const kubeletServingPending: Fault = {
  name: 'kubelet-serving-pending',
  onWorkers: true,
  sentence: "The kubelet's serving certificate is missing, and its new CSR is not approved.",
  symptom:
    'The Node stays Ready; kubectl logs and exec fail with "remote error: tls: internal error" for its pods; its CSR for ' +
    'kubernetes.io/kubelet-serving is Pending.',
  heal: 'Approve the CSR; if the lab has a platform, re-enable machine-approver.',

  async break(lab, node, { progress, signal }) {
    changeDelays(lab.settings, { servingApprovedAfterSeconds: 'never' });
    await during(progress, `${node}: serving certificate removed`, async () => {
      await stopKubelet(lab, node);
      await on(lab, node, 'sh', '-c', `rm -f ${KUBELET_PKI}/kubelet-server*`);
      await startKubelet(lab, node);
    });
    const text = `${node}: serving CSR pending, kubectl logs fails`;
    const probe = async () => ((await isWaiting(lab, node)) ? noLogs(lab, node) : 'no CSR yet');
    await showWaiting(progress, text, probe, { withinMs: 2 * 60_000, signal, usually: '5 s' });
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    resetDelays(lab.settings, 'servingApprovedAfterSeconds');
    await untilHealthy(lab, node, since, options);
    await deletePending(lab, node);
  },
};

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

async function pending(lab: Lab, node: string) {
  return (await listCsrs(lab.api)).filter(
    (csr) =>
      csr.pending &&
      csr.node === node &&
      csr.signerName === CLIENT_SIGNER &&
      csr.requester === BOOTSTRAPPER_USER,
  );
}

async function isWaiting(lab: Lab, node: string): Promise<boolean> {
  const all = await listCsrs(lab.api);
  return all.some((csr) => csr.pending && csr.node === node && csr.signerName === SERVING_SIGNER);
}

async function noLogs(lab: Lab, node: string): Promise<true | string> {
  return (
    !(await succeeds(lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`))) || 'the kubelet is still serving'
  );
}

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
