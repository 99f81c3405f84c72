import { ApiError, create, remove } from '../../cluster/api/client.ts';
import { ETCD_SCRIPTS } from '../../cluster/static-pods/etcd.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { etcdContainer } from '../shared/etcd-members.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';

const QUOTA = 64 * 1024 ** 2;
/** Goes into the script that starts etcd, below its first line. Of two such flags the last one counts, but etcd refuses flag and variable together. */
const QUOTA_LINE = 'unset ETCD_QUOTA_BACKEND_BYTES; set -- "$@" --quota-backend-bytes=';
const START = `${ETCD_SCRIPTS}/etcd-start.sh`;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const PREFIX = 'etcd-full';
/** More than fit, so that a fault that fills nothing ends. */
const MOST_WRITES = 2000;

export const etcdFull: Fault = fullFault({
  name: 'etcd-full',
  sentence:
    "One large object was updated again and again, until its history has filled the node's etcd up to its quota.",
  async fill(api) {
    const path = `${CONFIG_MAPS}/${PREFIX}`;
    await create(api, CONFIG_MAPS, configMap(PREFIX, 'first'));
    return (number) => api.send('PATCH', path, { data: { text: textOf(number, 700_000) } });
  },
});

export const etcdFullOfObjects: Fault = fullFault({
  name: 'etcd-full-of-objects',
  sentence: "So many objects were created that they have filled the node's etcd up to its quota.",
  fill: (api) =>
    Promise.resolve((number) =>
      create(api, CONFIG_MAPS, configMap(`${PREFIX}-${number}`, textOf(number, 200_000))),
    ),
});

interface Full {
  name: string;
  sentence: string;
  /** Returns what makes one write. */
  fill: (api: Lab['api']) => Promise<(number: number) => Promise<unknown>>;
}

/**
 * The node's member has a small quota, since two gigabytes on each would fill the disk of the lab's host, too. One that is full stops the
 * writes of all.
 */
function fullFault({ name, sentence, fill }: Full): Fault {
  return {
    name,
    sentence,
    symptom:
      'Every write to the API fails with "etcdserver: mvcc: database space exceeded"; etcdctl alarm list shows NOSPACE, and disarming it ' +
      'does not last; reads work, and Nodes stay Ready.',
    heal: 'Delete the objects, compact and defragment every member, disarm the alarm, and restore the quota.',

    async break(lab, node, { progress, signal }) {
      // History that is there already would fill it sooner, and with something else.
      await during(progress, 'etcd emptied', () => makeRoom(lab));
      await during(progress, `${node}: etcd with a quota of 64 MiB`, () =>
        lowerQuota(lab, node, QUOTA, signal),
      );
      const work = () => fillUp(lab, fill, signal);
      await during(progress, `${node}: etcd filled up to its quota`, work, { usually: '20 s' });
    },

    async healByForce(lab, node, { progress, signal }) {
      const since = new Date();
      await during(progress, 'etcd emptied', () => makeRoom(lab));
      await during(progress, `${node}: etcd with its own quota`, () => restoreQuota(lab, node, signal));
      await untilHealthy(lab, node, since, { progress, signal });
    },
  };
}

export async function lowerQuota(lab: Lab, node: string, bytes: number, signal?: AbortSignal): Promise<void> {
  if (await hasSmallQuota(lab, node)) return;
  await on(lab, node, 'sed', '-i', `1a ${QUOTA_LINE}${bytes}`, START);
  await restartEtcd(lab, node, signal);
}

export async function restoreQuota(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  if (!(await hasSmallQuota(lab, node))) return;
  await on(lab, node, 'sed', '-i', `/^${QUOTA_LINE}/d`, START);
  await restartEtcd(lab, node, signal);
}

async function hasSmallQuota(lab: Lab, node: string): Promise<boolean> {
  return (await on(lab, node, 'cat', START)).includes(QUOTA_LINE);
}

/** The container alone, which the kubelet starts again at once. Under the alarm etcdctl calls no member healthy, but each answers reads. */
async function restartEtcd(lab: Lab, node: string, signal: AbortSignal | undefined): Promise<void> {
  const before = await etcdContainer(lab, node);
  if (before) await crictl(lab, node, 'stop', before.id);
  const answers = async () => {
    const now = await etcdContainer(lab, node);
    if (now === undefined || now.id === before?.id) return 'etcd has not been restarted';
    await lab.etcdctl(node, ['get', 'health']);
    return true as const;
  };
  await waitUntil(`${node}: etcd restarted`, answers, { withinMs: 3 * 60_000, everyMs: 1000, signal });
}

/** Writes until etcd refuses. */
async function fillUp({ api }: Lab, fill: Full['fill'], signal: AbortSignal | undefined): Promise<void> {
  try {
    const write = await fill(api);
    for (let number = 0; number < MOST_WRITES; number++) {
      signal?.throwIfAborted();
      await write(number);
    }
  } catch (error) {
    if (error instanceof ApiError && error.message.includes('database space exceeded')) return;
    throw error;
  }
  throw new Error(`etcd took ${MOST_WRITES} writes, and is not full`);
}

async function makeRoom(lab: Lab): Promise<void> {
  const { items } = await lab.api.get<{ items: { metadata: { name: string } }[] }>(CONFIG_MAPS);
  for (const { metadata } of items)
    if (metadata.name.startsWith(PREFIX)) await remove(lab.api, `${CONFIG_MAPS}/${metadata.name}`);
  const [first = ''] = lab.masters;
  const status = await lab.etcdctl(first, ['endpoint', 'status', '-w', 'fields']);
  const [, revision = ''] = /"Revision" : (\d+)/.exec(status) ?? [];
  await lab.etcdctl(first, ['compaction', revision, '--physical']).catch((error: unknown) => {
    if (!String(error).includes('has been compacted')) throw error;
  });
  for (const master of lab.masters) await lab.etcdctl(master, ['--command-timeout=60s', 'defrag']);
  await lab.etcdctl(first, ['alarm', 'disarm']);
}

function configMap(name: string, text: string): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { text } };
}

/** Another one for each number. */
function textOf(number: number, length: number): string {
  return `${number} `.repeat(length).slice(0, length);
}
