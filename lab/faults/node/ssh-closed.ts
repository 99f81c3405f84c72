import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { on } from '../shared/node-health.ts';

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
