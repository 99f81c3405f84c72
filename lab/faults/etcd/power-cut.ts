import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { backUpData, deleteDataBackup, eraseData, restoreData, stillDamaged } from '../shared/data-backup.ts';
import { untilEtcdHealthy } from '../shared/etcd-members.ts';
import { powerOff, powerOn } from '../shared/power.ts';

export const powerCutOneDisk = powerCut((_, node) => [node], {
  name: 'power-cut-one-disk',
  sentence:
    'All masters lost power, and the node lost its etcd disk; if `etcd-member-stopped` was first applied to another master, quorum is lost.',
  symptom: 'etcd on the node exits on startup; the other two regain quorum if both start.',
});

export const powerCutTwoDisks = powerCut(({ masters }, node) => masters.filter((master) => master !== node), {
  name: 'power-cut-two-disks',
  sentence: 'All masters lost power, and only the node still has its etcd disk.',
  symptom:
    'etcd on the node is running but unresponsive; etcd on the other two and all API servers exit on startup.',
});

function powerCut(victims: (lab: Lab, node: string) => string[], description: FaultTexts): Fault {
  const { name } = description;
  return {
    ...description,
    heal: 'Power off the masters that lost a disk, restore their data from the off-node backups, and power them on.',

    async break(lab, node, { progress, signal }) {
      await stillDamaged(lab, name, victims(lab, node));
      await during(progress, 'all masters powered off', () => powerOff(lab, lab.masters));
      for (const master of victims(lab, node)) {
        await backUpData(lab, name, master);
        await eraseData(lab, master);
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
