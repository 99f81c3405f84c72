import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { showNodeNotReady, untilHealthy } from '../shared/node-health.ts';

export const kubeletStopped: Fault = {
  name: 'kubelet-stopped',
  onWorkers: true,
  sentence: 'The kubelet is stopped; its credentials are valid.',
  symptom:
    'systemctl reports inactive; the Node becomes Unknown after 45 s; the static pods keep running, and their mirror pods remain.',
  heal: 'Start the kubelet.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: kubelet stopped`, async () => {
      await stopKubelet(lab, node);
      const probe = async () => {
        const { stdout } = await lab.sh(node, ['systemctl', 'is-active', 'kubelet']);
        return stdout.trim() === 'inactive' || `the unit is ${stdout.trim()}`;
      };
      await waitUntil(`${node}: kubelet inactive`, probe, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    await startKubelet(lab, node);
    await untilHealthy(lab, node, since, options);
  },
};
