import { classificationOf, type Evidence, type Reading, valueOf } from '../cluster/reading.ts';
import { type Detection, twoNodesWithFencing } from './detect.ts';
import { platformOf } from './index.ts';
import type { MissingPrograms } from './missing-programs.ts';
import { type OnPlatform, platformNames } from './platform.ts';

/** What a master's files show. Source: `platform::report_installation` in the node scripts. */
export interface NodeInstallation {
  /** The node has the files of the inventory's platform. */
  isRecognized: boolean;
  /** The API server's `--etcd-servers`, if the node has no etcd pod. */
  externalEtcd?: string;
  /** One of those servers is this node's etcd.service, which is configured for this many members. */
  systemdEtcd?: { members: number };
  /** The images in the manifests of the API server, the controller manager and the scheduler. */
  images: string[];
  /** `kubeadm upgrade` is running. */
  isUpgrading?: true;
  /** Why the manifest of etcd or the API server is not understood. */
  manifestErrors?: string[];
  missing?: Pick<MissingPrograms, 'programs' | 'packageManager'>;
}

export interface InspectedMaster {
  name: string;
  node: Reading<NodeInstallation>;
}

/** The ways in which a cluster's installation limits the runbooks. */
export interface Installation {
  /** The cluster does not run the inventory's platform, so everything else in the observation is misread. */
  mismatch?: Detection;
  /** etcd is not a static pod, so no runbook changes it. */
  externalEtcd?: Evidence[];
  /**
   * etcd runs under systemd on a master, and can be backed up. Quorum is diagnosed only if the members are the masters.
   */
  systemdEtcd?: { membersAreMasters: boolean };
  upgrade?: Evidence[];
  /** `kubeadm upgrade` is running on a master. */
  isUpgrading?: true;
  manifestErrors?: (Evidence & { node: string })[];
  missingPrograms?: MissingPrograms[];
}

/** Part of every observation. Omitted if nothing applies. */
export interface WithInstallation extends OnPlatform {
  installation?: Installation;
}

/** `detected` is the platform according to the API. It is used only if no master's files identify the platform. */
export function installationOf(
  inventory: OnPlatform,
  masters: InspectedMaster[],
  detected?: Detection,
): Pick<WithInstallation, 'installation'> {
  const reported = reportedByScripts(masters) ?? detected;
  // A two-node cluster with fencing has all of OpenShift's usual files, but is unsupported even if they are recognized.
  const hasFencing = reported && 'runs' in reported && reported.runs === twoNodesWithFencing;
  const found = masters.some(isRecognized) && !hasFencing ? undefined : reported;
  if (found && found.platformName !== platformOf(inventory).name)
    return { installation: { mismatch: found } };
  const installation = limitsOn(masters);
  return Object.keys(installation).length > 0 ? { installation } : {};
}

function limitsOn(masters: InspectedMaster[]): Installation {
  const [externalEtcd, upgrade] = [externalEtcdOn(masters), upgradeOn(masters)];
  const manifestErrors = masters.flatMap(manifestErrorsOn);
  const missingPrograms = masters.flatMap(({ name, node }) => {
    const { missing } = valueOf(node) ?? {};
    return missing ? { node: name, ...missing, source: node.source } : [];
  });
  return {
    ...(externalEtcd && { externalEtcd, ...systemdEtcdOn(masters) }),
    ...(upgrade && { upgrade }),
    ...(masters.some(({ node }) => valueOf(node)?.isUpgrading) && { isUpgrading: true }),
    ...(manifestErrors.length > 0 && { manifestErrors }),
    ...(missingPrograms.length > 0 && { missingPrograms }),
  };
}

function manifestErrorsOn({ name, node }: InspectedMaster): (Evidence & { node: string })[] {
  const { manifestErrors = [] } = valueOf(node) ?? {};
  return manifestErrors.map((error) => ({ node: name, fact: `on ${name}, ${error}`, source: node.source }));
}

export function isRecognized({ node }: InspectedMaster): boolean {
  return valueOf(node)?.isRecognized === true;
}

function reportedByScripts(masters: InspectedMaster[]): Detection | undefined {
  const refused = masters.flatMap(({ node }) => (!node.known && node.cause === 'WrongPlatform' ? node : []));
  const evidence = refused.map(({ why, source }) => ({ fact: why, source }));
  const runs = refused[0] && classificationOf(refused[0]).found;
  if (runs === undefined) return undefined;
  const platformName = platformNames.find((name) => name === runs);
  return platformName ? { platformName, evidence } : { runs, evidence };
}

/**
 * etcd counts as external only if every inspected master reports that. A single master looks the same if it has lost
 * its etcd manifest and its API server is configured with all members.
 */
function externalEtcdOn(masters: InspectedMaster[]): Evidence[] | undefined {
  const inspected = masters.flatMap(({ name, node }) => (node.known ? { name, ...node } : []));
  if (inspected.length === 0 || inspected.some(({ value }) => value.externalEtcd === undefined))
    return undefined;
  return inspected.map(({ name, value, source }) => {
    const state = value.systemdEtcd ? 'runs etcd as etcd.service' : 'has no etcd manifest';
    return { fact: `${name} ${state}, and its API server uses ${value.externalEtcd}`, source };
  });
}

function systemdEtcdOn(masters: InspectedMaster[]): Pick<Installation, 'systemdEtcd'> {
  const units = masters.flatMap(({ node }) => (node.known ? [node.value.systemdEtcd] : []));
  if (!units.some(Boolean)) return {};
  return { systemdEtcd: { membersAreMasters: units.every((unit) => unit?.members === masters.length) } };
}

export const systemdEtcdAdvice =
  'cpr does not repair etcd under systemd. To repair or restore it manually, see `cpr explain systemd-etcd`.';

/** Whether the diagnosis covers etcd's members. */
export function seesEtcdMembers({ installation }: WithInstallation): boolean {
  return !installation?.externalEtcd || installation.systemdEtcd?.membersAreMasters === true;
}

/**
 * kubeadm upgrades one master at a time, and on it one component at a time. Kubelets are upgraded later and may lag for
 * months. etcd's image is not compared, because its version is independent and may be pinned per master.
 */
function upgradeOn(masters: InspectedMaster[]): Evidence[] | undefined {
  const inspected = masters.flatMap(({ name, node }) => {
    const { images = [], isUpgrading } = valueOf(node) ?? {};
    return node.known ? { name, source: node.source, isUpgrading, versions: versionsIn(images) } : [];
  });
  const differ = new Set(inspected.flatMap(({ versions }) => versions)).size > 1;
  const evidence = inspected.flatMap(({ name, source, versions, isUpgrading }) => {
    if (isUpgrading) return { fact: `kubeadm upgrade is running on ${name}`, source };
    return differ
      ? { fact: `the manifests on ${name} name ${versions.join(' and ') || 'no version'}`, source }
      : [];
  });
  return evidence.length > 0 ? evidence : undefined;
}

/** Ignores the registry, a vendor's suffix, and a tag that is not a version. */
function versionsIn(images: string[]): string[] {
  return [...new Set(images.flatMap((image) => /:(v\d+\.\d+\.\d+)[^/]*$/.exec(image)?.[1] ?? []))].toSorted();
}

/** One sentence, without a final period, for every command that reports a mismatch. */
export function describeMismatch(cluster: string, inventory: OnPlatform, found: Detection): string {
  if (!found.platformName) return `the cluster ${cluster} runs ${found.runs}, which cpr does not support`;
  const [actual, listed] = [platformOf(found).title, platformOf(inventory).title];
  return `the cluster ${cluster} runs ${actual}, but the inventory says ${listed}`;
}

export const supportedPlatforms =
  'cpr supports OpenShift and kubeadm clusters whose masters are Nodes, without Pacemaker.';

export function fixForMismatch(cluster: string, { platformName }: Detection): string {
  return platformName
    ? `Run \`cpr setup ${cluster}\`, which sets \`platform: ${platformName}\` and installs its roles. Then restart the worker.`
    : `${supportedPlatforms} Use this platform's own recovery procedures.`;
}
