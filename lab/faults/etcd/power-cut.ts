import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import type { Fault } from '../fault.ts';
import { untilEtcdHealthy } from '../shared/etcd-members.ts';
import { eraseData, forgetData, keepData, putDataBack, stillDamaged } from '../shared/kept-data.ts';
import { switchOff, switchOn } from '../shared/power.ts';

export const powerCutOneDisk = powerCut((_, node) => [node], {
  name: 'power-cut-one-disk',
  sentence:
    'All masters lost their power, and the node its etcd disk; with `etcd-member-stopped` on another one before, there is no quorum.',
  symptom: 'etcd on the node ends at every start; the two others are a quorum again, if both start.',
});

export const powerCutTwoDisks = powerCut(({ masters }, node) => masters.filter((master) => master !== node), {
  name: 'power-cut-two-disks',
  sentence: 'All masters lost their power, and only the node still has its etcd disk.',
  symptom:
    'etcd on the node runs and answers nobody; etcd on the two others and all API servers end at every start.',
});

function powerCut(
  victims: (lab: Lab, node: string) => string[],
  told: Pick<Fault, 'name' | 'sentence' | 'symptom'>,
): Fault {
  const { name } = told;
  return {
    ...told,
    heal: 'Switch the masters without a disk off, give them their data from the copies outside the nodes, and switch them on.',

    async break(lab, node, { progress, signal }) {
      await stillDamaged(lab, name, victims(lab, node));
      await during(progress, 'all masters off', () => switchOff(lab, lab.masters));
      for (const master of victims(lab, node)) {
        await keepData(lab, name, master);
        await eraseData(lab, master);
      }
      await during(progress, 'all masters on', () => switchOn(lab, lab.masters, signal), { usually: '20 s' });
    },

    async healByForce(lab, node, { progress, signal }) {
      const damaged = await stillDamaged(lab, name, victims(lab, node));
      await switchOff(lab, damaged);
      for (const master of damaged) await putDataBack(lab, name, master);
      await during(progress, 'all masters on', () => switchOn(lab, lab.masters, signal));
      for (const master of damaged) {
        await during(progress, `${master}: etcd healthy`, () => untilEtcdHealthy(lab, master, signal));
        forgetData(lab, name, master);
      }
    },
  };
}
