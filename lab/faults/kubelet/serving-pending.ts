import { during } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import { listCsrs, SERVING_SIGNER } from '../../cluster/api/signing-requests.ts';
import { KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import type { Fault } from '../fault.ts';
import { deletePending } from '../shared/kubelet-credential.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { on, untilHealthy } from '../shared/node-health.ts';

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

async function isWaiting(lab: Lab, node: string): Promise<boolean> {
  const all = await listCsrs(lab.api);
  return all.some((csr) => csr.pending && csr.node === node && csr.signerName === SERVING_SIGNER);
}

async function noLogs(lab: Lab, node: string): Promise<true | string> {
  return (
    !(await succeeds(lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`))) || 'the kubelet is still serving'
  );
}
