import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { restartKubelet } from '../shared/kubelet-unit.ts';
import { on, repairing, showNodeNotReady } from '../shared/node-health.ts';

/** Exit code of `timeout` when the command times out. */
const TIMED_OUT = 124;

/** Simulates a deadlock: the process exists but makes no progress, and systemd reports it as active. */
export const kubeletHung: Fault = hung({
  name: 'kubelet-hung',
  unit: 'kubelet',
  sentence: 'The kubelet is hung: its process exists but is unresponsive.',
  symptom:
    'systemctl reports active, port 10248 accepts connections but does not respond, and nothing is logged; the Node becomes ' +
    'Unknown after 45 s, and the static pods keep running.',
  heal: 'Restart the kubelet.',
  probeCommand: ['curl', '-s', 'http://127.0.0.1:10248/healthz'],
  restart: restartKubelet,
});

export const runtimeHung: Fault = hung({
  name: 'runtime-hung',
  unit: 'containerd',
  sentence: "The node's container runtime is hung; the kubelet and the containers keep running.",
  symptom:
    'crictl times out; the kubelet renews its lease and logs "Skipping pod synchronization"; the Node becomes NotReady after ' +
    'two minutes, with "container runtime is down".',
  heal: 'Restart the container runtime.',
  probeCommand: ['crictl', '--timeout=60s', 'ps'],
  restart: async (lab, node) => {
    await on(lab, node, 'systemctl', 'restart', 'containerd');
  },
});

interface Hung extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  unit: string;
  /** A command that returns immediately while the unit is healthy. */
  probeCommand: readonly string[];
  restart: (lab: Lab, node: string) => Promise<void>;
}

function hung({ unit, probeCommand, restart, ...texts }: Hung): Fault {
  return {
    ...texts,
    onWorkers: true,

    async break(lab, node, options) {
      const { progress, signal } = options;
      await during(progress, `${node}: ${unit} is hung`, async () => {
        await on(lab, node, 'systemctl', 'kill', '--kill-whom=main', '--signal=SIGSTOP', unit);
        const isUnresponsive = async () => {
          const { code } = await lab.sh(node, ['timeout', '3', ...probeCommand]);
          return code === TIMED_OUT || 'still responding';
        };
        await waitUntil(`${node}: ${unit} is unresponsive`, isUnresponsive, { withinMs: 30_000, signal });
      });
      await showNodeNotReady(lab, node, options);
    },

    healByForce: repairing(restart),
  };
}
