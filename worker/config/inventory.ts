import { createReadStream } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { LineCounter } from 'yaml';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { masters } from '../../activities/simulator/observations/control-plane.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import type { EtcdPolicy, Policy } from '../../domain/run/policy/policy.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import { applyDefaults } from './defaults.ts';
import {
  aliasProblem,
  describeIssues,
  duplicates,
  findMangledValues,
  InventoryError,
  inventoryError,
  problemAt,
  type Source,
} from './schema/problems.ts';
import { inventorySchema, type WrittenCluster } from './schema/schema.ts';
import { type Site, toApprovers, toSite } from './site.ts';
import { parseYaml, valuesOf } from './yaml.ts';

/** The validated `clusters.yaml`. Paths are absolute. */
export interface Inventory extends Site {
  file: string;
  clusters: Record<string, ClusterConfig>;
}

export type ClusterConfig = RealCluster | SimulatedCluster;

export interface RealCluster extends ClusterConnection, Routing {
  simulated?: undefined;
}

/** How tasks and incoming triggers reach the cluster. */
interface Routing {
  /** The name of a task queue that it shares with other clusters. By default it has its own. */
  taskQueue?: string;
  /** Labels that match this cluster's alerts. */
  alerts?: Record<string, string>;
  azure?: { resourceId: string; location: string };
}

/** Settings that apply to real and simulated clusters alike. */
type CommonSettings = Pick<ClusterConnection, 'name' | 'policy' | 'etcd' | 'approvers'> & Routing;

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

/** Room for 10,000 clusters. Parsing blocks the process, for a minute at four times this size. */
const MAX_BYTES = 5_000_000;

/** Throws `InventoryError` with one line for each problem. */
export async function loadInventory(file: string): Promise<Inventory> {
  const path = resolve(file);
  // A stream, because the size of a pipe or a device is not known in advance.
  const bytes = await buffer(createReadStream(path, { end: MAX_BYTES })).catch(
    (error: NodeJS.ErrnoException) => {
      const reason = error.code === 'ENOENT' ? 'FileMissing' : undefined;
      throw new InventoryError(`${file}: cannot be read: ${readFailure(error)}`, reason);
    },
  );
  requireInventorySize(file, bytes);
  return { file: path, ...parseInventory(decodeTextFile(bytes), { file, baseDir: dirname(path) }) };
}

export function requireInventorySize(file: string, { length }: Buffer): void {
  if (length <= MAX_BYTES) return;
  throw new InventoryError(
    `${file}: too large for an inventory (over ${MAX_BYTES / 1_000_000} MB). Check the path, or move repeated settings to \`defaults\`.`,
  );
}

/** `file` is used only in error messages. */
export function parseInventory(
  text: string,
  { file, baseDir }: { file: string; baseDir: string },
): Omit<Inventory, 'file'> {
  const source = readSource(text, file);
  const checked = inventorySchema.safeParse(source.merged);
  if (!checked.success) throw inventoryError(file, describeIssues(checked.error, source));
  const site = toSite(checked.data, baseDir);
  const clusters = Object.entries(checked.data.clusters).map(([name, written]) =>
    toCluster(name, written, site, baseDir),
  );
  const shared = duplicates(clusters, ({ simulated }) => simulated).map(([name, first]) =>
    problemAt(source, ['clusters', name, 'simulated'], `expected its own file (${first} uses the same one)`),
  );
  if (shared.length > 0) throw inventoryError(file, shared);
  return { ...site, clusters: Object.fromEntries(clusters.map((cluster) => [cluster.name, cluster])) };
}

export function readSource(text: string, file: string): Source {
  try {
    return parseSource(text, file);
  } catch (error) {
    // The YAML library recurses without a limit, both in its parser and when it walks a document.
    if (!(error instanceof RangeError)) throw error;
    throw new InventoryError(
      `${file}: invalid YAML: it is nested too deeply. Check the path and the brackets.`,
    );
  }
}

function parseSource(text: string, file: string): Source {
  const lines = new LineCounter();
  const document = parseYaml(text, lines);
  if (document.errors.some(({ code }) => code === 'RESOURCE_EXHAUSTION')) throw new RangeError();
  if (document.errors.length > 0) {
    const problems = document.errors.map(({ pos, message }) => {
      return { line: lines.linePos(pos[0]).line, path: '', sentence: `invalid YAML: ${message}` };
    });
    throw inventoryError(file, problems);
  }
  const odd = findMangledValues(document, lines);
  if (odd.length > 0) throw inventoryError(file, odd);
  try {
    const written = valuesOf(document);
    return { document, lines, written, merged: applyDefaults(written) };
  } catch (error) {
    if (error instanceof RangeError) throw error;
    throw inventoryError(file, [aliasProblem(document, lines, error as Error)]);
  }
}

function toCluster(name: string, written: WrittenCluster, site: Site, baseDir: string): ClusterConfig {
  const { approvers, taskQueue, alerts, azure } = written;
  const common = {
    name,
    ...(approvers && { approvers: toApprovers(approvers, baseDir) }),
    policy: toPolicy(written, site),
    etcd: toEtcdPolicy(written),
    ...ifDefined({ taskQueue, alerts, azure }),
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
  const {
    platform,
    api,
    ssh = { user: 'core' },
    snapshots,
    backups,
    nodeAccess,
    nodePod,
    recordConfiguration,
  } = written;
  const sshConfig = ssh.config === undefined ? {} : { config: resolve(baseDir, ssh.config) };
  return {
    ...(platform && { platformName: platform }),
    api: { ...api, kubeconfig: resolve(baseDir, api.kubeconfig) },
    ssh: { user: ssh.user, ...sshConfig },
    ...(nodeAccess === 'pod' && { nodeAccess }),
    ...ifDefined({ nodePod, recordConfiguration }),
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
    ...ifDefined({ everyMs: every }),
    ...(s3 && { s3: { ...s3, ...credentials } }),
  };
}

function toPolicy({ approvals, policy, notify, simulated, managedBy }: WrittenCluster, site: Site): Policy {
  // A practice cluster must not page anyone, unless its `notify` lists a PagerDuty notifier explicitly.
  const isDefault = (name: string) => simulated === undefined || site.notify?.[name]?.kind !== 'pagerduty';
  const notifiers = notify ?? Object.keys(site.notify ?? {}).filter(isDefault);
  return {
    approvals: approvals ?? 'none',
    gateDeadlineMs: policy.gateDeadline,
    remindEveryMs: policy.remindEvery,
    reobserveEveryMs: policy.reobserveEvery,
    soakMs: policy.soak,
    dampingMs: policy.damping,
    votes: policy.votes,
    ...(managedBy && { managedBy }),
    ...(notifiers.length > 0 && { notify: notifiers }),
    ...(site.reports && { keepReports: true }),
  };
}

function toEtcdPolicy({ policy: { etcd: written }, managedBy }: WrittenCluster): EtcdPolicy {
  return {
    ...(managedBy && { managedBy }),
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
