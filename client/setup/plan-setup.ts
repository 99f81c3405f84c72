import { basename } from 'node:path';
import { readManifests } from '../../activities/access/manifests.ts';
import { ownNamesOf } from '../../activities/access/own-names.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { Platform, PlatformName } from '../../domain/platform/platform.ts';
import type { RealCluster } from '../../worker/config/inventory.ts';
import type { Admin } from './cluster/admin.ts';
import {
  buildCaBundle,
  chooseAddresses,
  type ClusterInfo,
  inspectCluster,
  readChangedApiPorts,
} from './cluster/inspect.ts';
import { stepsForObjects } from './cluster/object-steps.ts';
import { compareObjects } from './cluster/objects.ts';
import { identifyPlatform } from './cluster/platform.ts';
import { signInCluster } from './earlier-backups.ts';
import { credentialStep } from './files/kubeconfig.ts';
import { type ClusterPaths, clusterPaths } from './files/paths.ts';
import { changeFile, readIfExists } from './files/replace-file.ts';
import type { SshSettings } from './files/ssh-config.ts';
import { type SshPlan, sshSteps } from './files/ssh-steps.ts';
import { describeEntry, type Entry, withEntry } from './inventory/entry.ts';
import { findEntry, readInherited } from './inventory/read-entry.ts';
import { type BackupRequest, planBackups } from './plan-backups.ts';
import { type Step, upToDate, writeStep } from './step.ts';

export interface SetupRequest extends SshSettings, BackupRequest {
  user?: string | undefined;
  recordConfiguration?: boolean | undefined;
}

export interface SetupPlan extends SshPlan {
  server: string;
  platform: Platform;
  seen: ClusterInfo;
  /** The SSH user, if it is only the inventory's default and the platform's nodes need not have it. */
  assumedUser?: string;
  masters: Record<string, string>;
  /** `none` if no approval mode is configured yet. */
  approvals: string;
  /** The backup interval once the plan is applied. */
  backupEveryMs: number | undefined;
  /** The private key file that the plan creates. */
  newKey: string | undefined;
  mayHaveBackups: boolean;
}

const defaultUser = 'core';

/** Read-only. The steps are ordered so that an interrupted setup can be resumed. */
export async function planSetup({ api, endpoint }: Admin, request: SetupRequest): Promise<SetupPlan> {
  const { cluster, inventory } = request;
  const paths = clusterPaths(inventory, cluster);
  const platformName = await identifyPlatform(api);
  const platform = platformOf({ platformName });
  const seen = await inspectCluster(api);
  const identity = { uid: seen.uid, endpoint, masters: seen.masters };
  const listed = await findEntry(inventory, cluster, identity);
  const written = listed ?? (await readInherited(inventory));
  const entries = listed?.masters;
  const masters = chooseAddresses(seen.masters, entries);
  const pods = written?.nodeAccess === 'pod';
  const names = ownNamesOf(Object.keys(masters), seen.healthChecks);
  const manifests = [...readManifests(names, { pods, platformName }).values()].flat();
  const objects = await compareObjects(api, cluster, manifests);
  const credential = await credentialStep(api, paths.kubeconfig, {
    cluster,
    uid: seen.uid,
    endpoint: { ...endpoint, authorities: await buildCaBundle(api, endpoint.authorities) },
    master: Object.keys(masters)[0] ?? '',
  });
  const isOwnSsh = !pods && !keepsSsh(written, paths.sshConfig, request);
  const ssh = isOwnSsh
    ? await sshSteps(paths, masters, { ...request, workers: seen.workers, listed: entries })
    : { steps: [], open: [], skippedWorkers: [], hostKeys: [] };
  const earlier = await signInCluster(api, objects, listed);
  const backups = await planBackups(request, written, earlier);
  const entry: Entry = {
    ...platformIn(platformName, written),
    managedBy: seen.managedBy,
    api: apiIn(paths, listed, cluster),
    ssh: {
      ...(isOwnSsh &&
        written?.ssh.config !== paths.sshConfig && { config: relativeToInventory(paths.sshConfig) }),
      ...userIn(request, written),
    },
    masters,
    apiPorts: await readChangedApiPorts(api, listed),
    recordConfiguration: request.recordConfiguration,
    ...backups.entry,
  };
  return {
    ...ssh,
    server: endpoint.server,
    platform,
    seen,
    ...assumedUserOn(platform, request, listed, written),
    masters,
    steps: [
      ...stepsForObjects(api, objects),
      credential,
      ...ssh.steps,
      ...backups.steps,
      await inventoryStep(inventory, cluster, entry),
    ],
    approvals: written?.policy.approvals ?? 'none',
    backupEveryMs: backups.everyMs,
    newKey: backups.newKey,
    mayHaveBackups: earlier !== undefined,
  };
}

/** Whether the entry has a custom SSH config and no flag overrides it. */
function keepsSsh(written: RealCluster | undefined, own: string, { identity, jump }: SetupRequest): boolean {
  const config = written?.ssh.config;
  return config !== undefined && config !== own && identity === undefined && jump === undefined;
}

/**
 * Omits an unchanged platform. An entry without this key means OpenShift, and earlier releases can still read
 * it.
 */
function platformIn(platform: PlatformName, written: RealCluster | undefined): Pick<Entry, 'platform'> {
  return platform === platformOf(written ?? {}).name ? {} : { platform };
}

function assumedUserOn(
  { layout }: Platform,
  { user }: SetupRequest,
  listed: RealCluster | undefined,
  written: RealCluster | undefined,
) {
  const isChosen =
    user !== undefined || listed !== undefined || (written?.ssh.user ?? defaultUser) !== defaultUser;
  return layout.sshUser === undefined && !isChosen ? { assumedUser: defaultUser } : {};
}

function userIn({ user }: SetupRequest, written: RealCluster | undefined): { user?: string } {
  const before = written?.ssh.user ?? defaultUser;
  return user === undefined || user === before ? {} : { user };
}

/** If the entry sets a context, that context must exist in the new kubeconfig. */
function apiIn(
  { kubeconfig }: ClusterPaths,
  written: RealCluster | undefined,
  cluster: string,
): Entry['api'] {
  if (written?.api.kubeconfig === kubeconfig) return {};
  return { kubeconfig: relativeToInventory(kubeconfig), ...(written?.api.context && { context: cluster }) };
}

/** The path relative to the inventory's directory. */
function relativeToInventory(file: string): string {
  return `./${basename(file)}`;
}

/** Plans the cluster's inventory entry. Other entries and keys that setup does not manage are preserved. */
async function inventoryStep(file: string, cluster: string, entry: Entry): Promise<Step> {
  const bytes = await readIfExists(file);
  if (withEntry(file, bytes, cluster, entry) === undefined) return upToDate(file);
  // Reread the file, which may have changed since planning.
  const apply = () => changeFile(file, (now) => withEntry(file, now, cluster, entry));
  return writeStep(file, bytes !== undefined, describeEntry(bytes, cluster, entry), apply);
}
