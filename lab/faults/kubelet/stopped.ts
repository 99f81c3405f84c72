import { during } from '../../../lib/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { on, repairing, showNodeNotReady, untilHealthy } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';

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

  healByForce: repairing(startKubelet),
};

const MASKED = 'kubelet-masked';
const UNIT = '/etc/systemd/system/kubelet.service';

/** systemctl cannot mask a unit whose file is in /etc, as on OpenShift, so the file has to be replaced manually. */
export const kubeletMasked: Fault = {
  name: MASKED,
  onWorkers: true,
  sentence: 'The kubelet is stopped and its unit is masked, so it cannot be started.',
  symptom:
    'systemctl start reports "Unit kubelet.service is masked"; the Node becomes Unknown after 45 s, and the static pods keep running.',
  heal: 'Restore the unit file, and start the kubelet.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: kubelet masked`, async () => {
      // If the fault is injected twice, the symlink must not overwrite the backup.
      if ((await lab.sh(node, ['test', '-L', UNIT])).code !== 0) await saveFiles(lab, MASKED, node, [UNIT]);
      await stopKubelet(lab, node);
      await on(lab, node, 'ln', '-sfn', '/dev/null', UNIT);
      await on(lab, node, 'systemctl', 'daemon-reload');
      const masked = async () => {
        const { stdout } = await lab.sh(node, ['systemctl', 'show', 'kubelet', '-p', 'LoadState', '--value']);
        return stdout.trim() === 'masked' || `the unit is ${stdout.trim()}`;
      };
      await waitUntil(`${node}: kubelet masked`, masked, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    if (isSaved(lab, MASKED, node)) {
      await on(lab, node, 'rm', '-f', UNIT);
      await restoreFiles(lab, MASKED, node);
      await on(lab, node, 'systemctl', 'daemon-reload');
    }
    await startKubelet(lab, node);
    await untilHealthy(lab, node, since, options);
    deleteSavedFiles(lab, MASKED, node);
  },
};
