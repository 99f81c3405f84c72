import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import { isEtcdHealthy, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { forgetData, isDataKept, keepData, putDataBack, stillDamaged } from '../shared/kept-data.ts';
import { type ManifestFault, putManifestBack, takeManifest } from '../shared/manifest.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';
import { OVERWRITE_DATABASE } from './data.ts';

/** The API is gone in both, so the masters are asked, and their kubelets must not be restarted. */
export const etcdQuorumLost: Fault = outage({
  name: 'etcd-quorum-lost',
  sentence: "The data of two etcd members is gone; only the node's own member is left, without a quorum.",
  symptom:
    'etcdctl endpoint status on the node says "no leader", and nothing else answers there; etcd on the two others ends at ' +
    'every start; the API says "storage is (re)initializing", then nothing.',
  victims: ({ masters }, node) => masters.filter((master) => master !== node),
  spoil: 'rm -rf /var/lib/etcd/*',
  shows: async (lab, node) => {
    const status = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'json']);
    return status.includes('no leader') || 'the member that is left still has a leader';
  },
});

export const etcdAllCorrupt: Fault = outage({
  name: 'etcd-all-corrupt',
  sentence: 'The etcd databases of all three masters are unreadable, as after a power cut.',
  symptom: 'etcd on every master ends at every start: it cannot open its database; the API is gone.',
  victims: ({ masters }) => masters,
  spoil: OVERWRITE_DATABASE,
  shows: () => Promise.resolve(true),
});

interface Outage extends Pick<Fault, 'name' | 'sentence' | 'symptom'> {
  /** Whose data is damaged. */
  victims: (lab: Lab, node: string) => readonly string[];
  /** Shell command on a victim, while its etcd does not run. */
  spoil: string;
  /** Besides victims that cannot start. */
  shows: (lab: Lab, node: string) => Promise<true | string>;
}

function outage({ name, sentence, symptom, victims, spoil, shows }: Outage): Fault {
  const manifest = { fault: name, file: 'etcd-pod.yaml', container: 'etcd' };
  return {
    name,
    sentence,
    symptom,
    heal: 'Stop the members that were damaged, give them back their data from the copies outside the nodes, and start them.',

    async break(lab, node, { progress, signal }) {
      const damaged = victims(lab, node);
      const since = Date.now();
      await stillDamaged(lab, name, damaged);
      for (const master of damaged) await requireGoodData(lab, name, master);
      await during(progress, `${damaged.join(', ')}: data of etcd damaged`, async () => {
        await whileStopped(lab, damaged, { ...manifest, signal }, async (master) => {
          await keepData(lab, name, master);
          await on(lab, master, 'sh', '-c', spoil);
        });
      });
      const text = 'etcd has no quorum, and the API is gone';
      const probe = async () => {
        for (const master of damaged)
          if (!(await hasEnded(lab, master, since))) return `${master}: etcd runs`;
        const shown = await shows(lab, node);
        return shown === true ? apiIsGone(lab) : shown;
      };
      await showWaiting(progress, text, probe, { withinMs: 3 * 60_000, signal, usually: '40 s' });
    },

    async healByForce(lab, node, { progress, signal }) {
      const since = new Date();
      const damaged = await stillDamaged(lab, name, victims(lab, node));
      await during(progress, `${damaged.join(', ')}: data put back`, () =>
        whileStopped(lab, damaged, { ...manifest, signal }, (master) => putDataBack(lab, name, master)),
      );
      await during(progress, 'etcd healthy', () => untilAllHealthy(lab, signal), { usually: '20 s' });
      for (const master of lab.masters) await untilHealthy(lab, master, since, { progress, signal });
      for (const master of damaged) forgetData(lab, name, master);
    },
  };
}

/** All of them at once: while they stop one by one, the others would write on. */
async function whileStopped(
  lab: Lab,
  masters: readonly string[],
  manifest: ManifestFault,
  work: (master: string) => Promise<void>,
): Promise<void> {
  await Promise.all(masters.map((master) => takeManifest(lab, master, manifest)));
  await Promise.all(masters.map(work));
  await Promise.all(masters.map((master) => putManifestBack(lab, master, manifest)));
}

/** What another fault has damaged would be kept as good data. */
async function requireGoodData(lab: Lab, fault: string, master: string): Promise<void> {
  if (isDataKept(lab, fault, master) || (await isEtcdHealthy(lab, master))) return;
  throw new Error(`${master}: its etcd member is already unhealthy. Heal that fault first.`);
}

/** True when the newest etcd container was made since then, and has ended. The kubelet may wait for minutes before it tries another. */
async function hasEnded(lab: Lab, master: string, sinceMs: number): Promise<boolean> {
  const list = JSON.parse(await crictl(lab, master, 'ps', '-a', '-o', 'json', '--name', '^etcd$')) as {
    containers: { createdAt: string; state: string }[];
  };
  const [newest] = list.containers.toSorted((a, b) => Number(b.createdAt) - Number(a.createdAt));
  return (
    newest !== undefined && newest.state === 'CONTAINER_EXITED' && Number(newest.createdAt) / 1e6 > sinceMs
  );
}

function apiIsGone({ api }: Lab): Promise<true | string> {
  return api.get('/readyz').then(
    () => 'the API answers',
    () => true as const,
  );
}

async function untilAllHealthy(lab: Lab, signal: FaultOptions['signal']): Promise<void> {
  for (const master of lab.masters) await untilEtcdHealthy(lab, master, signal);
}
