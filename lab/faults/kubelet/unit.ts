import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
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

/** Number of processes that compete with the kubelet for CPU, each in its own unit. */
const CPU_HOGS = 4;
const HOG_UNIT = 'lab-kubelet-rival';
/**
 * CPU quota shared by the kubelet and the CPU hogs: 50 ms per second, most of which is used before the kubelet is
 * scheduled. The load on the host is negligible.
 */
const SHARE = ['CPUQuota=5%', 'CPUQuotaPeriodSec=1s'];
const FREE = ['CPUQuota=', 'CPUQuotaPeriodSec='];
/** An unthrottled kubelet responds within milliseconds. */
const SLOW_SECONDS = 0.1;

/** systemd must leave `$$` for the shell to expand. */
const START = ['systemd-run', '--quiet', '--expand-environment=no'];
/** Joins the kubelet's cgroup in whichever hierarchy (v1 or v2) limits CPU. */
const CPU_HOG = `
group=$(ls -d /sys/fs/cgroup{/*,}/system.slice/kubelet.service/{cpu.cfs_quota_us,cpu.max} 2>/dev/null | head -1)
echo $$ > "$(dirname "$group")/cgroup.procs"
while :; do :; done`;

/** Resembles `kubelet-hung`, but needs no recovery. */
export const kubeletBusy: Fault = {
  name: 'kubelet-busy',
  onWorkers: true,
  sentence: 'The kubelet is starved of CPU, as on an overloaded node; this is not a failure.',
  symptom: 'Port 10248 takes tenths of a second to respond; the lease is renewed, and the Node stays Ready.',
  heal: 'Remove the CPU limit and the competing processes.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: kubelet CPU throttled`, async () => {
      await unthrottle(lab, node);
      await on(lab, node, 'systemctl', 'set-property', '--runtime', 'kubelet', ...SHARE);
      for (let rival = 0; rival < CPU_HOGS; rival++)
        await on(lab, node, ...START, `--unit=${HOG_UNIT}-${rival}`, 'bash', '-c', CPU_HOG);
    });
    const slow = async () => {
      const seconds = await responseSeconds(lab, node);
      return seconds > SLOW_SECONDS || `the kubelet responded in ${seconds} s`;
    };
    const text = `${node}: the kubelet responds slowly`;
    await showWaiting(progress, text, slow, { withinMs: 60_000, signal, usually: '5 s' });
  },

  healByForce: repairing(unthrottle),
};

async function unthrottle(lab: Lab, node: string): Promise<void> {
  await on(lab, node, 'systemctl', 'stop', `${HOG_UNIT}-*`);
  await on(lab, node, 'systemctl', 'set-property', '--runtime', 'kubelet', ...FREE);
}

async function responseSeconds(lab: Lab, node: string): Promise<number> {
  const curl = ['curl', '-sf', '-m', '20', '-o', '/dev/null', '-w', '%{time_total}'];
  return Number(await on(lab, node, ...curl, 'http://127.0.0.1:10248/healthz'));
}
