import { during } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { layoutOf } from '../../kubeadm/paths.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { endBackOff } from '../kubeadm/control-plane.ts';
import {
  backUpData,
  deleteDataBackup,
  hasDataBackup,
  restoreData,
  stillDamaged,
} from '../shared/data-backup.ts';
import { hasExited, isEtcdHealthy, untilAllEtcdHealthy } from '../shared/etcd-members.ts';
import { etcdManifest, whileStopped } from '../shared/manifest.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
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
