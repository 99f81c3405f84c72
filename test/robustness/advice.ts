import type { Finding } from '../../domain/diagnosis/finding.ts';
import { listOf, remove } from '../../lab/cluster/api/client.ts';
import { undoMistake } from '../../lab/faults/random/random-edit.ts';
import { restartEverything } from '../../lab/faults/shared/kubelet-unit.ts';
import { etcdManifest, restoreManifest } from '../../lab/faults/shared/manifest.ts';
import { on } from '../../lab/faults/shared/node-health.ts';
import { switchOn } from '../../lab/faults/shared/power.ts';
import type { Lab } from '../../lab/lab.ts';
import { hierarchies, setFrozen } from '../../lab/node/cgroups.ts';
import { waitForSsh } from '../../lab/node/ssh.ts';
import { bootBlankMachine } from '../lab/support/drills/machines.ts';
import type { Fault } from './faults.ts';
import { type InjectedFault, LOST_MASTER } from './schedule.ts';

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
  [LOST_MASTER]: {
    advice: /Start a machine that has the Kubernetes packages/,
    what: 'start a blank machine in place of',
    run: (lab, node) => bootBlankMachine(lab, node),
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
      remedies[name]?.advice.test(text) &&
      (lab.masters.length === 1 || name === LOST_MASTER || text.includes(node)),
  );
  if (!fault) return undefined;
  const { what, run } = remedies[fault.name]!;
  return {
    what: `${what} ${fault.node}`,
    run: () => run(lab, fault.node).then(() => remaining.delete(fault)),
  };
}

/** Undoes a random edit by hand, if the text names its file. */
export function correctionFor(text: string, lab: Lab, remaining: Set<Fault>): ManualStep | undefined {
  // The advice about a missing network configuration can name only its directory.
  const fault = [...remaining].find(
    ({ mistake }) => mistake && text.includes(mistake.path.replace(/(?<=net\.d)\/.*/, '')),
  );
  if (!fault) return undefined;
  return {
    what: `correct ${fault.mistake!.path} on ${fault.node}`,
    async run() {
      await undoMistake(lab, fault.node);
      await restartEverything(lab, fault.node);
      remaining.delete(fault);
    },
  };
}

/** The options that replace the lost master, if the text suggests them. It does so for any master that is down. */
export function replaceFlags(text: string, faults: readonly InjectedFault[]): string[] | undefined {
  const lost = faults.find(({ name, node }) => name === LOST_MASTER && text.includes(`--replace ${node}`));
  return lost && ['--replace', lost.node];
}

/** Confirms the data of the masters in a refusal's reason, if it asks. No fault of the lab reverts a disk. */
export function intactFlags(text: string, reason: string, lab: Lab): string[] | undefined {
  if (!text.includes('`--intact <master>`')) return undefined;
  return ['--intact', lab.masters.filter((name) => reason.includes(name)).join()];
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
