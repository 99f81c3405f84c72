import { setTimeout as sleep } from 'node:timers/promises';
import { readyNodes } from '../../../lab/cluster/api/health.ts';
import { approvePending } from '../../../lab/cluster/api/signing-requests.ts';
import type { Lab } from '../../../lab/lab.ts';
import { succeeds } from '../../../lib/wait.ts';
import type { Runbook } from '../../../test/temporal/support/recoveries.ts';

/** A fault that a runbook fixes, and the quickest manual fix for it. */
export interface Incident {
  runbook: Runbook;
  fault: string;
  /** The node to break. Cluster-wide faults ignore it. */
  node: string;
  /** Inventory policy in addition to the tests'. */
  policy?: object;
  /** Completes the fault or waits for its later effects, before either recovery starts. */
  settle?: (lab: Lab) => Promise<void>;
  /** Equivalent commands without any checks, keyed by the runbook's step IDs where they correspond. */
  bare: (lab: Lab) => Record<string, () => Promise<unknown>>;
  /** Whether the cluster has recovered. */
  isRecovered: (lab: Lab) => Promise<boolean>;
}

const NODE = 'master-1';
const WITHIN_MS = 5 * 60_000;

/** Keyed by the argument to `npm run bench`. */
export const incidents: Readonly<Record<string, Incident>> = {
  restart: {
    runbook: 'KubeletRestart',
    fault: 'kubelet-hung',
    node: NODE,
    bare: (lab) => ({
      restart: () => asRoot(lab, NODE, 'systemctl restart kubelet'),
      verify: () => until(() => areServing(lab, [NODE])),
    }),
    isRecovered: (lab) => areServing(lab, [NODE]),
  },
  certificates: {
    runbook: 'NodeCertificates',
    fault: 'cluster-off-for-weeks',
    node: NODE,
    bare: (lab) => ({
      masters: () => approveUntilServing(lab, lab.masters),
      workers: () => approveUntilServing(lab, lab.workers),
    }),
    isRecovered: (lab) => areServing(lab, [...lab.masters, ...lab.workers]),
  },
  space: {
    runbook: 'EtcdSpace',
    fault: 'etcd-full',
    node: NODE,
    bare: (lab) => ({
      snapshot: async () => {
        await lab.etcdctl(NODE, ['snapshot', 'save', SNAPSHOT]);
      },
      compact: async () => {
        const status = await lab.etcdctl(NODE, ['endpoint', 'status', '-w', 'fields']);
        const [, revision = ''] = /"Revision" : (\d+)/.exec(status) ?? [];
        await lab.etcdctl(NODE, ['compaction', revision, '--physical']);
      },
      defragment: async () => {
        for (const master of lab.masters) await lab.etcdctl(master, ['defrag', '--command-timeout=60s']);
      },
      disarm: () => lab.etcdctl(NODE, ['alarm', 'disarm']),
      verify: async () => {
        await until(() => acceptsWrites(lab));
        await lab.sh(NODE, ['rm', '-f', SNAPSHOT]);
      },
    }),
    isRecovered: acceptsWrites,
  },
};

const SNAPSHOT = '/var/lib/bench-snapshot.db';
export const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

export async function asRoot(lab: Lab, node: string, command: string): Promise<void> {
  const { code, stderr } = await lab.ssh(node, ['sudo', 'sh', '-e'], {
    input: `{ ${command}; } </dev/null\n`,
    timeoutMs: WITHIN_MS,
  });
  if (code !== 0) throw new Error(`${node}: ${command} exited with code ${code}: ${stderr}`);
}

/** The nodes are Ready (which lags by 45 s), and the API server reaches and trusts their kubelets. */
export async function areServing(lab: Lab, nodes: readonly string[]): Promise<boolean> {
  const ready = await readyNodes(lab.api).catch((): string[] => []);
  if (!nodes.every((node) => ready.includes(node))) return false;
  const probes = nodes.map((node) => lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`));
  return (await Promise.allSettled(probes)).every(({ status }) => status === 'fulfilled');
}

/** Repeatedly approves the newest CSR of each of these nodes. */
export async function approveUntilServing(lab: Lab, nodes: readonly string[]): Promise<void> {
  await until(async () => {
    await approvePending(lab.api, { clientsOf: nodes });
    return areServing(lab, nodes);
  });
}

export async function acceptsWrites({ api }: Lab): Promise<boolean> {
  const name = `bench-${crypto.randomUUID()}`;
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
  return await succeeds(api.send('POST', CONFIG_MAPS, object));
}

export async function until(holds: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + WITHIN_MS;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error('the script did not recover the cluster within five minutes');
    await sleep(200);
  }
}
