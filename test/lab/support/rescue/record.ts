import assert from 'node:assert/strict';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import { createControlSockets } from '../../../../activities/connections/node/control-sockets.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { sshConfigPath } from '../../../../lab/node/ssh.ts';
import { clusterWith } from '../../../activities/support/fakes/node.ts';

/** Observes a kubeadm master as a scheduled health check does. */
export async function checkAndRecord(lab: Lab, node = 'master-0') {
  const sockets = createControlSockets();
  const transport = createSshTransport(
    {
      ...clusterWith(node),
      platformName: 'kubeadm',
      ssh: { user: 'core', config: sshConfigPath(lab.settings) },
      masters: { [node]: { address: lab.address(node) } },
    },
    { sockets },
  );
  try {
    const { host } = await observeHost(transport, node, {
      signal: AbortSignal.timeout(60_000),
      timeoutMs: 60_000,
      record: true,
    });
    assert.equal(host.recordError, undefined);
    return host;
  } finally {
    sockets.remove();
  }
}

/** Starts a new record on a healthy master. Updating one would wait for the processes to run for five minutes. */
export async function recordConfiguration(lab: Lab, node = 'master-0'): Promise<void> {
  const directory = '/var/lib/control-plane-recovery/configuration';
  await on(lab, node, 'rm', '-rf', directory);
  await checkAndRecord(lab, node);
  await on(lab, node, 'bash', '-c', `grep -q '^started kubelet' ${directory}/generation-*`);
}
