import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { LineCounter, parseDocument } from 'yaml';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import type { EtcdPolicy } from '../../domain/run/etcd-policy.ts';
import type { Policy } from '../../domain/run/policy.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import { masters } from '../../simulator/observations/control-plane.ts';
import { describeIssues, findMangledValues, InventoryError, inventoryError } from './problems.ts';
import { inventorySchema, type WrittenCluster } from './schema.ts';
import { type Site, toApprovers, toSite } from './site.ts';

/** The validated `clusters.yaml`. Paths are absolute. */
export interface Inventory extends Site {
  file: string;
  clusters: Record<string, ClusterConfig>;
}

export type ClusterConfig = RealCluster | SimulatedCluster;

export interface RealCluster extends ClusterConnection, TriggerSelectors {
  simulated?: undefined;
}

/** How incoming triggers identify the cluster. */
interface TriggerSelectors {
  /** Labels that match this cluster's alerts. */
  alerts?: Record<string, string>;
  azure?: { resourceId: string; location: string };
}

/** Settings that apply to real and simulated clusters alike. */
type CommonSettings = Pick<ClusterConnection, 'name' | 'policy' | 'etcd' | 'approvers'> & TriggerSelectors;

export interface SimulatedCluster extends CommonSettings {
  /** Path of the simulator's state file. */
  simulated: string;
  masters: Record<string, object>;
  nodeAccess?: undefined;
  nodePod?: undefined;
  snapshots?: undefined;
  backups?: undefined;
}

/** The clusters that real activities may access. */
export function realClusters({ clusters }: Inventory): Record<string, RealCluster> {
  return Object.fromEntries(
    Object.entries(clusters).flatMap(([name, cluster]) =>
      cluster.simulated === undefined ? [[name, cluster]] : [],
    ),
  );
}

/** Throws `InventoryError` with one line for each problem. */
export async function loadInventory(file: string): Promise<Inventory> {
  const path = resolve(file);
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    throw new InventoryError(`${file}: cannot be read: ${readFailure(error)}`);
  });
  return { file: path, ...parseInventory(decodeTextFile(bytes), { file, baseDir: dirname(path) }) };
}

/** `file` is used only in error messages. */
export function parseInventory(
  text: string,
  { file, baseDir }: { file: string; baseDir: string },
): Omit<Inventory, 'file'> {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  if (document.errors.length > 0) {
    const problems = document.errors.map(({ pos, message }) => {
      return { line: lines.linePos(pos[0]).line, path: '', sentence: `invalid YAML: ${message}` };
    });
    throw inventoryError(file, problems);
  }
  const odd = findMangledValues(document, lines);
  if (odd.length > 0) throw inventoryError(file, odd);
  const checked = inventorySchema.safeParse(document.toJS());
  if (!checked.success) throw inventoryError(file, describeIssues(checked.error, document, lines));
  const site = toSite(checked.data, baseDir);
  const clusters = Object.entries(checked.data.clusters).map(
    ([name, written]) => [name, toCluster(name, written, site, baseDir)] as const,
  );
  return { ...site, clusters: Object.fromEntries(clusters) };
}

function toCluster(name: string, written: WrittenCluster, site: Site, baseDir: string): ClusterConfig {
  const { approvers, alerts, azure } = written;
  const common = {
    name,
    ...(approvers && { approvers: toApprovers(approvers, baseDir) }),
    policy: toPolicy(written, site),
    etcd: toEtcdPolicy(written.policy.etcd),
    ...(alerts && { alerts }),
    ...(azure && { azure }),
  };
  if (written.simulated !== undefined) {
    const nodes = Object.fromEntries(masters.map((master) => [master, {}]));
    return { ...common, simulated: resolve(baseDir, written.simulated), masters: nodes };
  }
  return { ...common, ...toClusterAccess(written as ReachableCluster, baseDir) };
}

/** The schema requires these keys for a real cluster. */
type ReachableCluster = WrittenCluster & Required<Pick<WrittenCluster, 'api' | 'masters'>>;

function toClusterAccess(
  written: ReachableCluster,
  baseDir: string,
): Omit<RealCluster, keyof CommonSettings> {
  const { platform, api, ssh = { user: 'core' }, snapshots, backups, nodeAccess, nodePod } = written;
  return {
    ...(platform && { platformName: platform }),
    api: { ...api, kubeconfig: resolve(baseDir, api.kubeconfig) },
    ssh: { user: ssh.user, ...(ssh.config === undefined ? {} : { config: resolve(baseDir, ssh.config) }) },
    ...(nodeAccess === 'pod' && { nodeAccess }),
    ...(nodePod && { nodePod }),
    masters: written.masters,
    ...(snapshots && { snapshots: { ...snapshots, directory: resolve(baseDir, snapshots.directory) } }),
    ...(backups && { backups: toBackups(backups, baseDir) }),
  };
}

function toBackups(
  { every, s3, ...policy }: NonNullable<WrittenCluster['backups']>,
  baseDir: string,
): NonNullable<RealCluster['backups']> {
  const credentials = s3?.credentials === undefined ? {} : { credentials: resolve(baseDir, s3.credentials) };
  return {
    ...policy,
    ...(every !== undefined && { everyMs: every }),
    ...(s3 && { s3: { ...s3, ...credentials } }),
  };
}

function toPolicy({ approvals, policy, notify }: WrittenCluster, site: Site): Policy {
  const notifiers = notify ?? Object.keys(site.notify ?? {});
  return {
    approvals: approvals ?? 'none',
    gateDeadlineMs: policy.gateDeadline,
    remindEveryMs: policy.remindEvery,
    reobserveEveryMs: policy.reobserveEvery,
    soakMs: policy.soak,
    dampingMs: policy.damping,
    votes: policy.votes,
    ...(notifiers.length > 0 && { notify: notifiers }),
    ...(site.reports && { keepReports: true }),
  };
}

function toEtcdPolicy(written: WrittenCluster['policy']['etcd']): EtcdPolicy {
  return {
    seenForMs: written.seenFor,
    quorumAwayForMs: written.quorumAwayFor,
    operatorGraceMs: written.operatorGrace,
    rollOutStandstillMs: written.rollOutStandstill,
    patienceMs: written.patience,
    machinePatienceMs: written.machinePatience,
    raftGapAtMost: written.raftGap,
    inPlace: written.inPlace,
  };
}

function readFailure(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT') return 'there is no such file';
  if (error.code === 'EACCES') return 'permission denied';
  if (error.code === 'EISDIR') return 'it is a directory';
  return error.message;
}
