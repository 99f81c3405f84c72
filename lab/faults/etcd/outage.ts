import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mustRun } from '../../../lib/process.ts';
import { during } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { ETCD_DISK } from '../../kubeadm/files.ts';
import { layoutOf } from '../../kubeadm/paths.ts';
import { nodeDir } from '../../settings.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { endBackOff } from '../kubeadm/control-plane.ts';
import {
  hasExited,
  isEtcdHealthy,
  seeksLeader,
  untilAllEtcdHealthy,
  untilEtcdHealthy,
} from '../shared/etcd-members.ts';
import { etcdManifest, whileStopped } from '../shared/manifest.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
import { powerOff, powerOn } from '../shared/power.ts';
import { deleteSavedFiles, savedDir } from '../shared/saved-files.ts';
import { OVERWRITE_DATABASE } from './data.ts';

/** Both faults take the API down, so they query the masters directly and must not restart the kubelets. */
export const QUORUM_LOST: Outage = {
  name: 'etcd-quorum-lost',
  sentence: "Two etcd members lost their data; only the node's member remains, without quorum.",
  symptom:
    'etcdctl endpoint status on the node reports "no leader", and no other request gets a response; etcd on the other two exits on ' +
    'startup; the API returns "storage is (re)initializing", then stops responding.',
  victims: ({ masters }, node) => masters.filter((master) => master !== node),
  spoil: 'rm -rf /var/lib/etcd/*',
  shows: async (lab, node) => {
    const status = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'json']);
    return status.includes('no leader') || 'the surviving member still has a leader';
  },
};

export const etcdQuorumLost: Fault = outage(QUORUM_LOST);

export const etcdAllCorrupt: Fault = outage({
  name: 'etcd-all-corrupt',
  onAllMasters: true,
  sentence: 'The etcd databases of all masters are unreadable, as after a power failure.',
  symptom: 'etcd on every master exits on startup because it cannot open its database; the API is down.',
  victims: ({ masters }) => masters,
  spoil: OVERWRITE_DATABASE,
  shows: () => Promise.resolve(true),
});

interface Outage extends FaultTexts, Pick<Fault, 'onAllMasters'> {
  /** The masters whose data is damaged. */
  victims: (lab: Lab, node: string) => readonly string[];
  /** Shell command that runs on each victim while its etcd is stopped. */
  spoil: string;
  /** Checks for symptoms other than the victims failing to start. */
  shows: (lab: Lab, node: string) => Promise<true | string>;
}

export const powerCutOneDisk = powerCut((_, node) => [node], {
  name: 'power-cut-one-disk',
  sentence:
    'All masters lost power, and the node lost its etcd disk; if `etcd-member-stopped` was first applied to another master, quorum is lost.',
  symptom: 'etcd on the node exits on startup; the other two regain quorum if both start.',
});

const twoDisks = powerCut(({ masters }, node) => masters.filter((master) => master !== node), {
  name: 'power-cut-two-disks',
  sentence: 'All masters lost power, and only the node still has its etcd disk.',
  symptom:
    'etcd on the node is running but unresponsive; etcd on the other two and all API servers exit on startup.',
});

export const powerCutTwoDisks: Fault = {
  ...twoDisks,

  /** The fault is complete once the survivor has applied its log, because that can still raise its revision. */
  async break(lab, node, options) {
    const { progress, signal } = options;
    await twoDisks.break(lab, node, options);
    const probe = async () => (await seeksLeader(lab, node)) || 'not yet';
    await showWaiting(progress, `${node}: etcd runs without a leader`, probe, {
      withinMs: 3 * 60_000,
      signal,
      usually: '45 s',
    });
  },
};

export function outage({ victims, spoil, shows, ...texts }: Outage): Fault {
  const { name } = texts;
  return {
    ...texts,
    heal: 'Stop the damaged members, restore their data from the off-node backups, and start them.',

    async break(lab, node, { progress, signal }) {
      const damaged = victims(lab, node);
      const since = Date.now();
      await stillDamaged(lab, name, damaged);
      for (const master of damaged) await requireValidData(lab, name, master);
      await during(progress, `${damaged.join(', ')}: etcd data damaged`, async () => {
        await whileStopped(lab, damaged, etcdManifest(lab, name, signal), async (master) => {
          await backUpData(lab, name, master);
          await on(lab, master, 'sh', '-c', spoil, 'sh', layoutOf(lab).etcdData);
        });
      });
      const text = 'etcd has no quorum, and the API is down';
      const probe = async () => {
        for (const master of damaged)
          if (!(await hasExited(lab, master, since))) return `${master}: etcd is running`;
        const shown = await shows(lab, node);
        if (shown !== true) return shown;
        return !(await succeeds(lab.api.get('/readyz'))) || 'the API still responds';
      };
      await showWaiting(progress, text, probe, { withinMs: 3 * 60_000, signal, usually: '40 s' });
    },

    async healByForce(lab, node, { progress, signal }) {
      const since = new Date();
      const damaged = await stillDamaged(lab, name, victims(lab, node));
      await during(progress, `${damaged.join(', ')}: data restored`, () =>
        whileStopped(lab, damaged, etcdManifest(lab, name, signal), (master) =>
          restoreData(lab, name, master),
        ),
      );
      await endBackOff(lab);
      await during(progress, 'etcd healthy', () => untilAllEtcdHealthy(lab, signal), { usually: '20 s' });
      for (const master of lab.masters) await untilHealthy(lab, master, since, { progress, signal });
      for (const master of damaged) deleteDataBackup(lab, name, master);
    },
  };
}

/** Otherwise data that another fault damaged would be backed up as valid. */
async function requireValidData(lab: Lab, fault: string, master: string): Promise<void> {
  if (hasDataBackup(lab, fault, master) || (await isEtcdHealthy(lab, master))) return;
  throw new Error(
    `${master}: the etcd member is already unhealthy. Remove that fault first with cpr lab heal.`,
  );
}

/** `damage` changes a victim's data while it is powered off. */
export function powerCut(victims: Outage['victims'], description: FaultTexts, damage = eraseData): Fault {
  const { name } = description;
  return {
    ...description,
    heal: 'Power off the masters that lost data, restore their data from the off-node backups, and power them on.',

    async break(lab, node, { progress, signal }) {
      await stillDamaged(lab, name, victims(lab, node));
      await during(progress, 'all masters powered off', () => powerOff(lab, lab.masters));
      for (const master of victims(lab, node)) {
        await backUpData(lab, name, master);
        await damage(lab, master);
      }
      await during(progress, 'all masters powered on', () => powerOn(lab, lab.masters, signal), {
        usually: '20 s',
      });
    },

    async healByForce(lab, node, { progress, signal }) {
      const damaged = await stillDamaged(lab, name, victims(lab, node));
      await powerOff(lab, damaged);
      for (const master of damaged) await restoreData(lab, name, master);
      await during(progress, 'all masters powered on', () => powerOn(lab, lab.masters, signal));
      for (const master of damaged) {
        await during(progress, `${master}: etcd healthy`, () => untilEtcdHealthy(lab, master, signal));
        deleteDataBackup(lab, name, master);
      }
    },
  };
}

/** Backs up a stopped member's data off the node. Never overwrites a backup: the data may be damaged by now. */
export async function backUpData(lab: Lab, fault: string, node: string): Promise<void> {
  const to = dataBackupDir(lab, fault, node);
  if (existsSync(to)) return;
  const unfinished = `${to}.unfinished`;
  await rm(unfinished, { recursive: true, force: true });
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  await mustRun(['cp', '-a', '--reflink=auto', etcdData(lab, node), unfinished]);
  renameSync(unfinished, to);
}

export function hasDataBackup(lab: Lab, fault: string, node: string): boolean {
  return existsSync(dataBackupDir(lab, fault, node));
}

/** Restores a stopped member's data. The backup stays until `deleteDataBackup`, so `lab heal` can be retried. */
export async function restoreData(lab: Lab, fault: string, node: string): Promise<void> {
  await eraseData(lab, node);
  await mustRun(['cp', '-a', '--reflink=auto', `${dataBackupDir(lab, fault, node)}/.`, etcdData(lab, node)]);
}

/** Deletes only the contents, because the directory is a mount point on the node. */
export async function eraseData(lab: Lab, node: string): Promise<void> {
  await mustRun(['find', etcdData(lab, node), '-mindepth', '1', '-delete']);
}

export function deleteDataBackup(lab: Lab, fault: string, node: string): void {
  deleteSavedFiles(lab, dataOf(fault), node);
}

/** Nodes that still need their data. A healthy node's backup is deleted: after a restore, it is another cluster's. */
async function stillDamaged(lab: Lab, fault: string, nodes: readonly string[]): Promise<string[]> {
  for (const node of nodes)
    if (hasDataBackup(lab, fault, node) && (await isEtcdHealthy(lab, node)))
      deleteDataBackup(lab, fault, node);
  return nodes.filter((node) => hasDataBackup(lab, fault, node));
}

/** Separate from the same fault's manifest backup. */
function dataOf(fault: string): string {
  return `${fault}-data`;
}

function dataBackupDir(lab: Lab, fault: string, node: string): string {
  return join(savedDir(lab, dataOf(fault), node), 'etcd');
}

/** Host path of the node's etcd data directory. */
export function etcdData({ settings, customized }: Lab, node: string): string {
  return join(nodeDir(settings, node), 'data', customized ? ETCD_DISK : 'etcd');
}
