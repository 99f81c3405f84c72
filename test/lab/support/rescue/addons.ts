import { on } from '../../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { addonsReady } from '../../../../lab/kubeadm/install.ts';
import type { Lab } from '../../../../lab/lab.ts';

const SERVICE = '10.96.0.1';

/** Every master reaches every API server behind the `kubernetes` Service, and new pods do so too. */
export async function expectApiInsideCluster(lab: Lab): Promise<void> {
  const within = { withinMs: 120_000, everyMs: 2000 };
  const requests = `for _ in {1..30}; do curl -fsk -m 3 -o /dev/null https://${SERVICE}/readyz; done`;
  for (const node of lab.masters)
    await waitUntil(
      `the Service works on ${node}`,
      () => on(lab, node, 'bash', '-ec', requests).then(() => true),
      within,
    );
  await lab.kubectl(['rollout', 'restart', '-n', 'kube-system', 'deployment/coredns']);
  await waitUntil('new CoreDNS pods are Ready', () => addonsReady(lab), within);
}
