import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { restartKubelet } from '../shared/kubelet-unit.ts';
import { on, showNodeNotReady, untilHealthy } from '../shared/node-health.ts';

/** As `timeout` ends when the time is over. */
const TIMED_OUT = 124;

/** Its process is there and does nothing, as in a dead-lock: systemd calls it active. */
export const kubeletHung: Fault = hung({
  name: 'kubelet-hung',
  unit: 'kubelet',
  sentence: 'The kubelet hangs: its process is there and does nothing.',
  symptom:
    'systemctl says active, port 10248 accepts connections and does not answer, the journal is silent; the Node turns ' +
    'Unknown after 45 s, and the static pods keep running.',
  heal: 'Restart the kubelet.',
  asked: ['curl', '-s', 'http://127.0.0.1:10248/healthz'],
  restart: restartKubelet,
});

export const runtimeHung: Fault = hung({
  name: 'runtime-hung',
  unit: 'containerd',
  sentence: "The node's container runtime hangs; the kubelet works, and the containers run on.",
  symptom:
    'crictl times out; the kubelet renews its lease and says "Skipping pod synchronization"; the Node turns NotReady after ' +
    'two minutes, with "container runtime is down".',
  heal: 'Restart the container runtime.',
  asked: ['crictl', '--timeout=60s', 'ps'],
  restart: async (lab, node) => {
    await on(lab, node, 'systemctl', 'restart', 'containerd');
  },
});

interface Hung extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  unit: string;
  /** Answers at once while the unit works. */
  asked: readonly string[];
  restart: (lab: Lab, node: string) => Promise<void>;
}

function hung({ unit, asked, restart, ...texts }: Hung): Fault {
  return {
    ...texts,
    onWorkers: true,

    async break(lab, node, options) {
      const { progress, signal } = options;
      await during(progress, `${node}: ${unit} hangs`, async () => {
        await on(lab, node, 'systemctl', 'kill', '--kill-whom=main', '--signal=SIGSTOP', unit);
        const silent = async () => {
          const { code } = await lab.sh(node, ['timeout', '3', ...asked]);
          return code === TIMED_OUT || 'it answers';
        };
        await waitUntil(`${node}: ${unit} is silent`, silent, { withinMs: 30_000, signal });
      });
      await showNodeNotReady(lab, node, options);
    },

    async healByForce(lab, node, options) {
      const since = new Date();
      await restart(lab, node);
      await untilHealthy(lab, node, since, options);
    },
  };
}
