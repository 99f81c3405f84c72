import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { hierarchies, setFrozen } from '../../node/cgroups.ts';
import type { Fault } from '../fault.ts';
import { restartKubelet, runtimeUnit } from '../shared/kubelet-unit.ts';
import { on, repairing, showNodeNotReady } from '../shared/node-health.ts';
import { powerOff, switchOn } from '../shared/power.ts';

export const nodeOff: Fault = {
  name: 'node-off',
  onWorkers: true,
  sentence: 'The node lost power: nothing runs on it, and its address is unreachable.',
  symptom:
    'ssh fails with "No route to host"; the Node becomes Unknown after 45 s and its mirror pods stay Running; ' +
    'etcd has two of three members.',
  heal: 'Power the node on; data that was synced to its disk is preserved.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: powered off`, async () => {
      await powerOff(lab, [node]);
      const probe = async () =>
        (await lab.ssh(node, ['true'], { signal })).code === 255 || 'SSH still responds';
      await waitUntil(`${node}: powered off`, probe, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  healByForce: repairing(switchOn),
};

export const nodeFrozen: Fault = {
  name: 'node-frozen',
  onWorkers: true,
  sentence: 'The node is hung: all its processes are frozen, but its address still accepts connections.',
  symptom:
    'ssh hangs until it times out; the Node becomes Unknown after 45 s; etcd has two of three members.',
  heal: 'Unfreeze the processes.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: frozen`, async () => {
      setFrozen(hierarchies(), lab.settings.prefix, node, true);
      const cut = async () =>
        lab.ssh(node, ['true'], { signal, timeoutMs: 2000 }).then(
          ({ code }) => code === 255 || 'SSH still responds',
          () => true as const,
        );
      await waitUntil(`${node}: ssh hangs`, cut, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  healByForce: repairing(async ({ settings }, node) =>
    setFrozen(hierarchies(), settings.prefix, node, false),
  ),
};

export const sshClosed: Fault = {
  name: 'ssh-closed',
  onWorkers: true,
  sentence: "The node's SSH port is closed; everything else on the node is healthy.",
  symptom: 'ssh fails with "Connection refused" and exit code 255; the Node stays Ready.',
  heal: 'Start sshd on the node.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: SSH port closed`, async () => {
      await on(lab, node, 'systemctl', 'stop', 'ssh.socket', 'ssh.service');
      // An open shared connection would still work.
      await lab.sh(node, ['pkill', '-KILL', 'sshd-session']);
      const probe = async () => {
        const { code } = await lab.ssh(node, ['true'], { signal });
        return code === 255 || `ssh exited with code ${code}`;
      };
      await waitUntil(`${node}: SSH connection refused`, probe, { withinMs: 30_000, signal });
    });
  },

  async healByForce(lab, node, { progress, signal }) {
    await during(progress, `${node}: SSH is reachable`, async () => {
      await on(lab, node, 'systemctl', 'start', 'ssh.service');
      const probe = async () => {
        const { code, stderr } = await lab.ssh(node, ['true'], { signal });
        return code === 0 || stderr.trim();
      };
      await waitUntil(`${node}: SSH is reachable`, probe, { withinMs: 30_000, signal });
    });
  },
};

/** Exit code of `timeout` when the command times out. */
const TIMED_OUT = 124;

/** Simulates a deadlock: the process exists but makes no progress, and systemd reports it as active. */
export const kubeletHung: Fault = hung({
  name: 'kubelet-hung',
  unitOf: () => 'kubelet',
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
  unitOf: runtimeUnit,
  sentence: "The node's container runtime is hung; the kubelet and the containers keep running.",
  symptom:
    'crictl times out; the kubelet renews its lease and logs "Skipping pod synchronization"; the Node becomes NotReady after ' +
    'two minutes, with "container runtime is down".',
  heal: 'Restart the container runtime.',
  probeCommand: ['crictl', '--timeout=60s', 'ps'],
  restart: async (lab, node) => {
    await on(lab, node, 'systemctl', 'restart', runtimeUnit(lab));
  },
});

interface Hung extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  unitOf: (lab: Lab) => string;
  /** A command that returns immediately while the unit is healthy. */
  probeCommand: readonly string[];
  restart: (lab: Lab, node: string) => Promise<void>;
}

function hung({ unitOf, probeCommand, restart, ...texts }: Hung): Fault {
  return {
    ...texts,
    onWorkers: true,

    async break(lab, node, options) {
      const { progress, signal } = options;
      const unit = unitOf(lab);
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
