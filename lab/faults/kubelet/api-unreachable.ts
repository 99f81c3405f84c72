import { during } from '../../../lib/progress.ts';
import { hosts } from '../../cluster/node-files/node-files.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { apiIntName, INFRA } from '../../settings.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { journalShows, kubeletJournal, overwrite } from '../shared/node-files.ts';
import { on, repairing, showNodeNotReady } from '../shared/node-health.ts';

/** Tags the lab's rules so that `lab heal` can find them. */
const MARK = 'lab-fault';
const HOSTS = '/etc/hosts';

/** Three ways for one kubelet to lose access to an API that other clients can still reach. */
export const apiUnreachableFaults: readonly Fault[] = [
  unreachableFault({
    name: 'kubelet-api-name-unknown',
    sentence:
      "The API endpoint's hostname does not resolve on the node, so its kubelet cannot reach the API.",
    symptom:
      'The kubelet logs "dial tcp: lookup api-int…: no such host"; the Node becomes Unknown after 45 s.',
    // An open connection does not need name resolution, so it must be reset too.
    async cut(lab, node) {
      const name = apiIntName(lab.settings);
      const others = hosts(lab.settings)
        .split('\n')
        .filter((line) => !line.includes(name));
      await overwrite(lab, node, HOSTS, others.join('\n'));
      await addRule(lab, node, REFUSE);
    },
    shown: /dial tcp: lookup api-int\S* /,
    afterwards: removeRules,
  }),
  unreachableFault({
    name: 'kubelet-api-dropped',
    sentence: 'Packets from the node to the API endpoint are dropped, so its kubelet cannot reach the API.',
    symptom:
      'The kubelet logs "i/o timeout" and "context deadline exceeded"; the Node becomes Unknown after 45 s.',
    cut: (lab, node) => addRule(lab, node, ['DROP']),
    shown: /i\/o timeout|context deadline exceeded|Client\.Timeout exceeded|client connection lost/,
  }),
  unreachableFault({
    name: 'kubelet-api-refused',
    sentence:
      'Connections from the node to the API endpoint are refused, so its kubelet cannot reach the API.',
    symptom: 'The kubelet logs "connect: connection refused"; the Node becomes Unknown after 45 s.',
    cut: (lab, node) => addRule(lab, node, REFUSE),
    shown: /dial tcp \S+: connect: connection refused/,
  }),
];

const REFUSE = ['REJECT', '--reject-with', 'tcp-reset'];

interface UnreachableFault extends FaultTexts {
  cut: (lab: Lab, node: string) => Promise<void>;
  /** The resulting message in the kubelet journal. */
  shown: RegExp;
  /** Runs once the message appears. */
  afterwards?: (lab: Lab, node: string) => Promise<void>;
}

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
      await removeChain(lab, node);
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

  healByForce: repairing(removeChain),
};

function unreachableFault({ cut, shown, afterwards, ...texts }: UnreachableFault): Fault {
  return {
    ...texts,
    onWorkers: true,
    heal: "Restore /etc/hosts on the node, and remove the lab's packet filter rules.",

    async break(lab, node, options) {
      const { progress, signal } = options;
      const since = new Date();
      await during(progress, `${node}: cut off from the API endpoint`, async () => {
        await removeRules(lab, node);
        await cut(lab, node);
      });
      const probe = () => journalShows(lab, node, shown, since);
      const text = `${node}: the kubelet cannot reach the API`;
      await showWaiting(progress, text, probe, { withinMs: 2 * 60_000, signal, usually: '10 s' });
      await afterwards?.(lab, node);
      await showNodeNotReady(lab, node, options);
    },

    healByForce: repairing(async (lab, node) => {
      await overwrite(lab, node, HOSTS, hosts(lab.settings));
      await removeRules(lab, node);
    }),
  };
}

async function addRule(lab: Lab, node: string, target: readonly string[]): Promise<void> {
  await on(lab, node, 'iptables', '-A', 'OUTPUT', ...ruleOf(lab, target));
}

async function removeRules(lab: Lab, node: string): Promise<void> {
  for (const target of [['DROP'], REFUSE]) {
    // Delete every copy of the rule.
    while ((await lab.sh(node, ['iptables', '-D', 'OUTPUT', ...ruleOf(lab, target)])).code === 0);
  }
}

function ruleOf(lab: Lab, target: readonly string[]): string[] {
  const endpoint = ['-d', lab.address(INFRA), '-p', 'tcp', '--dport', '6443'];
  return [...endpoint, '-m', 'comment', '--comment', MARK, '-j', ...target];
}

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

async function removeChain(lab: Lab, node: string): Promise<void> {
  for (const from of ['OUTPUT', 'INPUT'])
    while ((await lab.sh(node, ['iptables', '-D', from, '-j', CHAIN])).code === 0);
  await lab.sh(node, ['iptables', '-F', CHAIN]);
  await lab.sh(node, ['iptables', '-X', CHAIN]);
}
