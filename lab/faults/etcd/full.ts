import { during } from '../../../lib/progress.ts';
import { ApiError, create, listOf, remove } from '../../cluster/api/client.ts';
import { ETCD_SCRIPTS } from '../../cluster/static-pods/etcd.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { setQuota } from '../kubeadm/etcd.ts';
import { etcdContainer } from '../shared/etcd-members.ts';
import { crictl, on, repairing } from '../shared/node-health.ts';

const QUOTA = 64 * 1024 ** 2;
/** Inserted after line 1 of etcd's start script. The last flag wins, but etcd rejects flag and variable together. */
const QUOTA_LINE = 'unset ETCD_QUOTA_BACKEND_BYTES; set -- "$@" --quota-backend-bytes=';
const START = `${ETCD_SCRIPTS}/etcd-start.sh`;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const PREFIX = 'etcd-full';
/** More writes than the quota allows, so that the loop ends even if etcd never fills up. */
const MAX_WRITES = 2000;

export const etcdFull: Fault = fullFault({
  name: 'etcd-full',
  sentence: "One large object was updated repeatedly until its history filled the node's etcd quota.",
  async fill(api) {
    const path = `${CONFIG_MAPS}/${PREFIX}`;
    await create(api, CONFIG_MAPS, configMap(PREFIX, 'first'));
    return (number) => api.send('PATCH', path, { data: { text: textOf(number, 700_000) } });
  },
});

export const etcdFullOfObjects: Fault = fullFault({
  name: 'etcd-full-of-objects',
  sentence: "Objects were created until they filled the node's etcd quota.",
  fill: (api) =>
    Promise.resolve((number) =>
      create(api, CONFIG_MAPS, configMap(`${PREFIX}-${number}`, textOf(number, 200_000))),
    ),
});

interface QuotaFault extends Pick<Fault, 'name' | 'sentence'> {
  /** Returns a function that performs one write. */
  fill: (api: Lab['api']) => Promise<(number: number) => Promise<unknown>>;
}

/**
 * Only this node's member gets a small quota, because 2 GB per member would also fill the host's disk. One full member
 * blocks writes on all members.
 */
function fullFault({ fill, ...texts }: QuotaFault): Fault {
  return {
    ...texts,
    symptom:
      'Every API write fails with "etcdserver: mvcc: database space exceeded"; etcdctl alarm list shows NOSPACE, and the alarm ' +
      'returns after it is disarmed; reads work, and Nodes stay Ready.',
    heal: 'Delete the objects, compact and defragment every member, disarm the alarm, and restore the quota.',

    async break(lab, node, { progress, signal }) {
      // Existing history would fill the quota sooner, and with unrelated data.
      await during(progress, 'etcd space reclaimed', () => reclaimSpace(lab));
      await during(progress, `${node}: etcd quota set to 64 MiB`, () => lowerQuota(lab, node, QUOTA, signal));
      const work = () => fillUp(lab, fill, signal);
      await during(progress, `${node}: etcd filled to its quota`, work, { usually: '20 s' });
    },

    healByForce: repairing(async (lab, node, { progress, signal }) => {
      await during(progress, 'etcd space reclaimed', () => reclaimSpace(lab));
      await during(progress, `${node}: etcd quota restored`, () => restoreQuota(lab, node, signal));
    }),
  };
}

export async function lowerQuota(lab: Lab, node: string, bytes: number, signal?: AbortSignal): Promise<void> {
  if (lab.platform === 'kubeadm') return setQuota(lab, node, bytes, signal);
  if (await hasSmallQuota(lab, node)) return;
  await on(lab, node, 'sed', '-i', `1a ${QUOTA_LINE}${bytes}`, START);
  await restartEtcd(lab, node, signal);
}

export async function restoreQuota(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  if (lab.platform === 'kubeadm') return setQuota(lab, node, undefined, signal);
  if (!(await hasSmallQuota(lab, node))) return;
  await on(lab, node, 'sed', '-i', `/^${QUOTA_LINE}/d`, START);
  await restartEtcd(lab, node, signal);
}

async function hasSmallQuota(lab: Lab, node: string): Promise<boolean> {
  return (await on(lab, node, 'cat', START)).includes(QUOTA_LINE);
}

/**
 * Stops only the container, which the kubelet restarts immediately. Probes with a read, because etcdctl reports every
 * member as unhealthy while the alarm is active.
 */
async function restartEtcd(lab: Lab, node: string, signal: AbortSignal | undefined): Promise<void> {
  const before = await etcdContainer(lab, node);
  if (before) await crictl(lab, node, 'stop', before.id);
  const isRestarted = async () => {
    const now = await etcdContainer(lab, node);
    if (now === undefined || now.id === before?.id) return 'etcd has not been restarted';
    await lab.etcdctl(node, ['get', 'health']);
    return true as const;
  };
  await waitUntil(`${node}: etcd restarted`, isRestarted, { withinMs: 3 * 60_000, everyMs: 1000, signal });
}

/** Writes until etcd rejects a write. */
async function fillUp(
  { api }: Lab,
  fill: QuotaFault['fill'],
  signal: AbortSignal | undefined,
): Promise<void> {
  try {
    const write = await fill(api);
    for (let number = 0; number < MAX_WRITES; number++) {
      signal?.throwIfAborted();
      await write(number);
    }
  } catch (error) {
    if (error instanceof ApiError && error.message.includes('database space exceeded')) return;
    throw error;
  }
  throw new Error(`etcd is still not full after ${MAX_WRITES} writes`);
}

async function reclaimSpace(lab: Lab): Promise<void> {
  for (const { metadata } of await listOf(lab.api, CONFIG_MAPS))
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

/** Returns different text for each number. */
function textOf(number: number, length: number): string {
  return `${number} `.repeat(length).slice(0, length);
}
