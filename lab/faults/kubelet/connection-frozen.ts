import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { kubeletJournal } from '../shared/node-files.ts';
import { on, repairing } from '../shared/node-health.ts';

/** Contains only the lab's rules, so that `lab heal` can remove them all. */
const CHAIN = 'LAB-FROZEN';
const API_PORT = '6443';

/** Simulates a firewall that loses a connection's state without notifying either side. */
export const apiConnectionFrozen: Fault = {
  name: 'api-connection-frozen',
  onWorkers: true,
  sentence:
    "Packets on the kubelet's existing API connection are dropped; the kubelet recovers automatically within a minute.",
  symptom:
    'The kubelet logs "Failed to update lease", then "http2: client connection lost"; the Node stays Ready.',
  heal: "Remove the lab's packet filter rules.",

  async break(lab, node, { progress, signal }) {
    const since = new Date();
    await during(progress, `${node}: the kubelet's connection frozen`, async () => {
      const ports = await connectionsOf(lab, node);
      if (ports.length === 0) throw new Error(`${node}: its kubelet has no connection to the API`);
      await removeRules(lab, node);
      await on(lab, node, 'iptables', '-N', CHAIN);
      for (const port of ports) await drop(lab, node, port);
      await on(lab, node, 'iptables', '-I', 'OUTPUT', '-j', CHAIN);
      await on(lab, node, 'iptables', '-I', 'INPUT', '-j', CHAIN);
    });
    const fails = async () =>
      /Failed to update lease/.test(await kubeletJournal(lab, node, since)) || 'the lease is still renewed';
    const text = `${node}: the kubelet cannot renew its lease`;
    await showWaiting(progress, text, fails, { withinMs: 60_000, signal, usually: '20 s' });
  },

  healByForce: repairing(removeRules),
};

/** Local ports of the kubelet's existing connections. New connections are not affected. */
async function connectionsOf(lab: Lab, node: string): Promise<string[]> {
  const lines = await on(lab, node, 'ss', '-tnpH', 'state', 'established', `( dport = :${API_PORT} )`);
  return lines
    .split('\n')
    .filter((line) => line.includes('"kubelet"'))
    .map((line) => /:(\d+)\s+\S+:6443\b/.exec(line)?.[1])
    .filter((port) => port !== undefined);
}

async function drop(lab: Lab, node: string, port: string): Promise<void> {
  await on(lab, node, ...rule('--sport', port, '--dport', API_PORT));
  await on(lab, node, ...rule('--sport', API_PORT, '--dport', port));
}

function rule(...ports: string[]): string[] {
  return ['iptables', '-A', CHAIN, '-p', 'tcp', ...ports, '-j', 'DROP'];
}

async function removeRules(lab: Lab, node: string): Promise<void> {
  for (const from of ['OUTPUT', 'INPUT'])
    while ((await lab.sh(node, ['iptables', '-D', from, '-j', CHAIN])).code === 0);
  await lab.sh(node, ['iptables', '-F', CHAIN]);
  await lab.sh(node, ['iptables', '-X', CHAIN]);
}
