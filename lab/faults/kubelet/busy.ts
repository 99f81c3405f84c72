import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { on, repairing } from '../shared/node-health.ts';

/** Number of processes that compete with the kubelet for CPU, each in its own unit. */
const CPU_HOGS = 4;
const UNIT = 'lab-kubelet-rival';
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
        await on(lab, node, ...START, `--unit=${UNIT}-${rival}`, 'bash', '-c', CPU_HOG);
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
  await on(lab, node, 'systemctl', 'stop', `${UNIT}-*`);
  await on(lab, node, 'systemctl', 'set-property', '--runtime', 'kubelet', ...FREE);
}

async function responseSeconds(lab: Lab, node: string): Promise<number> {
  const curl = ['curl', '-sf', '-m', '20', '-o', '/dev/null', '-w', '%{time_total}'];
  return Number(await on(lab, node, ...curl, 'http://127.0.0.1:10248/healthz'));
}
