import type { Finding } from '../../domain/diagnosis/finding.ts';
import { listOf, remove } from '../../lab/cluster/api/client.ts';
import { etcdManifest, restoreManifest } from '../../lab/faults/shared/manifest.ts';
import { on } from '../../lab/faults/shared/node-health.ts';
import { switchOn } from '../../lab/faults/shared/power.ts';
import type { Lab } from '../../lab/lab.ts';
import { hierarchies, setFrozen } from '../../lab/node/cgroups.ts';
import { waitForSsh } from '../../lab/node/ssh.ts';
import type { InjectedFault } from './schedule.ts';

/** Something that the operator does because a screen says so. */
export interface ManualStep {
  what: string;
  run(): Promise<unknown>;
}

interface Remedy {
  /** The screen must ask for it in these words. */
  advice: RegExp;
  what: string;
  run: (lab: Lab, node: string) => Promise<unknown>;
}

const checkTheMachine = /[Cc]heck (its|their) power|Restore SSH access|power it on/;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

/** The faults that no program can repair over SSH, or without a person's knowledge. */
const remedies: Record<string, Remedy> = {
  'node-off': {
    advice: checkTheMachine,
    what: 'power on',
    run: (lab, node) => switchOn(lab, node).then(() => waitForSsh(lab.settings, node)),
  },
  'node-frozen': {
    advice: checkTheMachine,
    what: 'unfreeze',
    run: async ({ settings }, node) => setFrozen(hierarchies(), settings.prefix, node, false),
  },
  'ssh-closed': {
    advice: checkTheMachine,
    what: 'start sshd on',
    run: (lab, node) => on(lab, node, 'systemctl', 'start', 'ssh.service'),
  },
  'etcd-member-stopped': {
    advice: /[Rr]estore (the node’s etcd manifest|\S+\/etcd\.yaml)/,
    what: 'restore the etcd manifest on',
    run: (lab, node) => restoreManifest(lab, node, etcdManifest(lab, 'etcd-member-stopped')),
  },
  'etcd-data-lost': {
    advice:
      /If the data is lost, move \/etc\/kubernetes\/manifests\/etcd.yaml to \/var\/lib\/etcd-recovery\/etcd.yaml/,
    what: 'move the etcd manifest away on',
    run: (lab, node) =>
      on(
        lab,
        node,
        'sh',
        '-c',
        'mkdir -p $0 && mv /etc/kubernetes/manifests/etcd.yaml $0',
        '/var/lib/etcd-recovery',
      ),
  },
  'etcd-full-of-objects': {
    advice: /configmaps.*Delete unneeded objects/,
    what: 'delete the ConfigMaps that filled etcd on',
    async run({ api }) {
      for (const { metadata } of await listOf(api, CONFIG_MAPS))
        if (metadata.name.startsWith('etcd-full')) await remove(api, `${CONFIG_MAPS}/${metadata.name}`);
    },
  },
};

/** What the text tells the operator to do about one of the remaining faults. Doing it removes that from the set. */
export function stepFor(text: string, lab: Lab, remaining: Set<InjectedFault>): ManualStep | undefined {
  const fault = [...remaining].find(
    ({ name, node }) =>
      remedies[name]?.advice.test(text) && (lab.masters.length === 1 || text.includes(node)),
  );
  if (!fault) return undefined;
  const { what, run } = remedies[fault.name]!;
  return {
    what: `${what} ${fault.node}`,
    run: () => run(lab, fault.node).then(() => remaining.delete(fault)),
  };
}

/** The commands of a finding, pasted into a shell as they are. Undefined if they only look. */
export function commandsOf(
  { code, commands = [], commandsOn, node }: Finding,
  lab: Lab,
): ManualStep | undefined {
  const script = commands.join('\n');
  const nodes = lab.masters.filter((name) => (commandsOn ?? node ?? lab.masters[0]!).includes(name));
  if (!/\b(mv|start|restart|stop|remove)\b/.test(script)) return undefined;
  return {
    what: `run the commands of ${code} on ${nodes.join(', ')}`,
    run: () =>
      Promise.all(nodes.map((name) => lab.ssh(name, ['bash'], { input: script, timeoutMs: 120_000 }))),
  };
}
