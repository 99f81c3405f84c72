import { during } from '../../../lib/progress.ts';
import { listOf } from '../../cluster/api/client.ts';
import type { PodObject } from '../../cluster/api/objects.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault, FaultOptions, FaultTexts } from '../fault.ts';
import { hasExited, isEtcdHealthy, makeFollower } from '../shared/etcd-members.ts';
import { rejoin } from '../shared/etcd-rejoin.ts';
import { etcdManifest, whileStopped } from '../shared/manifest.ts';
import { on, repairing } from '../shared/node-health.ts';

/** Shell command for a node whose etcd is stopped. Its optional argument is the data directory. */
export const OVERWRITE_DATABASE = `dd if=/dev/urandom of="\${1:-/var/lib/etcd}/member/snap/db" bs=4096 count=16 conv=notrunc,fsync status=none`;

/** etcd refuses to start a member that has no data but is still in its peers' member list. */
export const etcdDataLost: Fault = dataFault({
  name: 'etcd-data-lost',
  sentence: "The node's etcd data directory is empty; its peers still list the member.",
  symptom:
    'etcd on the node exits on startup because its peers list it as an existing member, which must have data; ' +
    'the pod is in CrashLoopBackOff; two of three members are healthy, and the API is available.',
  spoil: 'rm -rf /var/lib/etcd/*',
});

/** Simulates a disk that lost writes. */
export const etcdDataCorrupt: Fault = dataFault({
  name: 'etcd-data-corrupt',
  sentence: "The first pages of the node's etcd database are overwritten with garbage.",
  symptom:
    'etcd on the node exits on startup because it cannot open its database; the pod is in CrashLoopBackOff; ' +
    'two of three members are healthy, and the API is available.',
  spoil: OVERWRITE_DATABASE,
});

interface DataFault extends FaultTexts {
  /** Shell command that runs on the node while etcd is stopped. */
  spoil: string;
}

function dataFault({ spoil, ...texts }: DataFault): Fault {
  return {
    ...texts,
    heal: 'Remove the member, empty its data directory, and add it again so that it replicates from its peers.',

    async break(lab, node, { progress, signal }) {
      if (!(await isEtcdHealthy(lab, node))) await requireNoOtherFault(lab, node);
      // A new leader does not know how far the member's log reached, and would repair an empty one with a snapshot.
      else if (lab.platform === 'kubeadm') await makeFollower(lab, node, signal);
      const since = Date.now();
      await during(progress, `${node}: etcd stopped, data damaged, etcd restarted`, () =>
        whileStopped(lab, [node], etcdManifest(lab, texts.name, signal), () =>
          on(lab, node, 'sh', '-c', spoil),
        ),
      );
      await untilCannotStart(lab, node, { progress, signal }, since);
    },

    healByForce: repairing(async (lab, node, { progress, signal }) => {
      if (!(await isEtcdHealthy(lab, node))) {
        const text = `${node}: member replaced manually`;
        await during(progress, text, () => rejoin(lab, node, texts.name, signal), { usually: '15 s' });
      }
    }),
  };
}

/** Avoids damaging the data of a member that is unhealthy for another reason. */
async function requireNoOtherFault(lab: Lab, node: string): Promise<void> {
  if ((await hasFailedToStart(lab, node)) === true) return;
  throw new Error(
    `${node}: the etcd member is already unhealthy. Remove that fault first with cpr lab heal.`,
  );
}

export async function untilCannotStart(
  lab: Lab,
  node: string,
  { progress, signal }: FaultOptions,
  sinceMs = 0,
): Promise<void> {
  const text = `${node}: etcd cannot start`;
  const options = { withinMs: 5 * 60_000, signal, usually: '20 s' };
  await showWaiting(progress, text, () => hasFailedToStart(lab, node, sinceMs), options);
}

async function hasFailedToStart(lab: Lab, node: string, sinceMs = 0): Promise<true | string> {
  // With kubeadm, the kubelet cannot update the mirror pod without the node's member.
  if (lab.platform === 'kubeadm') return (await hasExited(lab, node, sinceMs)) || 'etcd has not exited';
  return mirrorPodShowsFailures(lab, node);
}

/** True when the etcd container has failed more than once. */
async function mirrorPodShowsFailures(lab: Lab, node: string): Promise<true | string> {
  const path = `/api/v1/namespaces/openshift-etcd/pods?labelSelector=app%3Detcd&fieldSelector=spec.nodeName%3D${node}`;
  const statuses = (await listOf<PodObject>(lab.api, path)).flatMap(
    ({ status }) => status?.containerStatuses ?? [],
  );
  const etcd = statuses.find(({ name }) => name === 'etcd');
  if (!etcd) return 'etcd mirror pod not found';
  const { ready, restartCount = 0, state, lastState } = etcd;
  const { exitCode = 0 } = state?.terminated ?? lastState?.terminated ?? {};
  if (!ready && restartCount > 0 && exitCode !== 0) return true;
  return `the etcd container restarted ${restartCount} times and is ${ready ? '' : 'not '}ready`;
}
