import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { canonicalHost } from '../../../../domain/cluster/etcd/addresses.ts';
import type { FileRole, MachineFacts } from '../../../../domain/cluster/host/changes.ts';
import { type Component, isComponent, type Program } from '../../../../domain/cluster/host/programs.ts';
import { certificateBlocks, certificatesIn } from '../../../../lib/pem.ts';
import { keepsEveryKey } from './encryption-keys.ts';
import {
  changesFlag,
  encryptionChange,
  encryptionFlag,
  isNewer,
  isSameImage,
  movesWal,
  rotatedSigningFlag,
} from './manifest-hazards.ts';
import { hostPathOf, type ManifestSettings, settingsOf } from './manifest-settings.ts';
import type { NodeFile } from './report.ts';

/** Replacing a file with an earlier version. */
export interface Rollback {
  role: FileRole;
  readBy: Program[];
  current: NodeFile;
  restored: NodeFile;
  /** The state of the machine when `restored` was in use. */
  before: MachineFacts;
  /** kubeadm began an upgrade after `restored` was in use. */
  predatesUpgrade: boolean;
}

export interface NodeState {
  nowMs: number;
  facts: MachineFacts;
  files: ReadonlyMap<string, NodeFile>;
  /** The tags and digests of the images on the node. Undefined if the runtime did not list them. */
  images: string[] | undefined;
  /** The directories that contain etcd's data, among those that any version of a manifest names. */
  etcdData: string[];
  /** A recovery removed etcd's manifest. */
  isEtcdStopped: boolean;
  /** etcd's files were searched, and have no encrypted value. */
  isUnencrypted: boolean;
  /** The files that the API server or the controller manager use as a CA's key or a service account key. */
  signingKeys: string[];
}

/** Why the rollback is forbidden, as a clause. What cannot be verified is forbidden too. */
export function rollbackBlocker(rollback: Rollback, node: NodeState): string | undefined {
  const { current, restored, readBy } = rollback;
  if (current.isSymbolicLink) return 'it is a symbolic link, so something else may manage it';
  if ([current, restored].some((file) => (file.text ?? file.publicParts) === undefined))
    return 'its content could not be checked';
  return (
    readBy.map((program) => versionBlocker(program, rollback, node)).find(Boolean) ??
    addressBlocker(rollback, node) ??
    contentBlocker(rollback, node)
  );
}

function contentBlocker(rollback: Rollback, node: NodeState): string | undefined {
  const { role, current, restored, readBy } = rollback;
  if (role === 'credential' || role === 'kubeconfig') return credentialBlocker(rollback, node);
  if (role === 'encryption configuration')
    return keepsEveryKey(current.masked, restored.masked) ? undefined : removesKey;
  const component = readBy.find(isComponent);
  return role === 'manifest' && component ? manifestBlocker(component, rollback, node) : undefined;
}

function manifestBlocker(
  component: Component,
  { current, restored }: Rollback,
  node: NodeState,
): string | undefined {
  const [now, then] = [settingsOf(component, current.text ?? ''), settingsOf(component, restored.text ?? '')];
  if (then.isPartial) return 'the earlier manifest could not be checked';
  if (component === 'etcd') return membershipBlocker(now, then) ?? dataBlocker(then, node);
  return encryptionFlagBlocker(now, then, node) ?? signingFlagBlocker(now, then, node);
}

function versionBlocker(program: Program, rollback: Rollback, node: NodeState): string | undefined {
  if (isComponent(program)) return imageBlocker(program, rollback, node);
  const [then, now] = [rollback.before.versions[program], node.facts.versions[program]];
  if (!then || !now) return `it is unknown whether the installed ${program} ever ran with the earlier file`;
  return then === now ? undefined : `the ${program} has changed from ${then} to ${now}`;
}

/** A change of the image can be undone only if no other version can have run since. */
function imageBlocker(
  component: Component,
  rollback: Rollback,
  { facts, images }: NodeState,
): string | undefined {
  const { role, current, before, predatesUpgrade } = rollback;
  const then = before.versions[component];
  const now =
    role === 'manifest' ? settingsOf(component, current.text ?? '').image : facts.versions[component];
  if (!then) return `the earlier version of ${component} is unknown`;
  if (then === now) return undefined;
  const risk = component === 'etcd' ? 'it could downgrade etcd' : `it could undo an upgrade of ${component}`;
  if (predatesUpgrade) return `${risk}: the copy is from before a kubeadm upgrade`;
  if (!images) return `${risk}: the images on the node could not be listed`;
  const other = images.find((image) => (now && isSameImage(image, now)) || isNewer(image, then));
  return other && `${risk}: ${other} is on the node and may have run`;
}

function addressBlocker({ current, restored, before }: Rollback, { facts }: NodeState): string | undefined {
  const returning = addressesIn(contentOf(restored)).difference(addressesIn(contentOf(current)));
  const ownFlags = contentOf(restored).match(/--(node-ip|[\w-]*(advertise|listen|bind)[\w-]*)[= ]\S+/g) ?? [];
  const own = addressesIn(ownFlags.join(' ')).union(new Set(before.addresses ?? returning));
  const lost = [...returning.intersection(own)].find((address) => !facts.addresses?.includes(address));
  const problem = facts.addresses ? 'the machine does not have' : 'could not be checked';
  return lost && `it would restore the address ${lost}, which ${problem}`;
}

function contentOf(file: NodeFile): string {
  return [
    file.text,
    file.publicParts,
    ...certificatesIn(file.publicParts ?? '').map((one) => one.subjectAltName?.replaceAll('Address:', ' ')),
  ].join('\n');
}

function addressesIn(text: string): Set<string> {
  const found = (text.match(/(?:\d{1,3}\.){3}\d{1,3}|(?:[\da-f]{0,4}:){2,7}[\da-f]{0,4}/gi) ?? []).filter(
    (word) => isIP(word) !== 0,
  );
  return new Set(found.map(canonicalHost).filter((address) => !/^(127\.|0\.0\.0\.0$|::1?$)/.test(address)));
}

const membershipFlags = [
  'name',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'initial-advertise-peer-urls',
  'listen-peer-urls',
  'force-new-cluster',
];

function membershipBlocker(now: ManifestSettings, then: ManifestSettings): string | undefined {
  if ((then.flags.get('force-new-cluster') ?? 'false') !== 'false')
    return 'it would start etcd with --force-new-cluster';
  const changed = membershipFlags.find((flag) => changesFlag(now, then, flag));
  if (changed) return `it would restore old etcd membership (--${changed})`;
  return movesWal(now, then) ? "it would change the location of etcd's WAL" : undefined;
}

function dataBlocker(then: ManifestSettings, { etcdData, isEtcdStopped }: NodeState): string | undefined {
  if (isEtcdStopped) return 'a recovery has stopped this etcd member';
  const directory = hostPathOf(then, 'data-dir') ?? '';
  const other = etcdData.find((one) => one !== directory);
  if (other) return `etcd would use ${directory}, but ${other} holds data that may be newer`;
  return etcdData.length > 0
    ? undefined
    : `no data was found in ${directory}, so etcd could start a new, empty cluster`;
}

const removesKey = 'it would remove an encryption key that may have been used';

function encryptionFlagBlocker(
  now: ManifestSettings,
  then: ManifestSettings,
  node: NodeState,
): string | undefined {
  const change = encryptionChange(now, then);
  if (!change) return undefined;
  const { used, restored } = change;
  if (!restored)
    return node.isUnencrypted
      ? undefined
      : `it would remove --${encryptionFlag}, and data may already be encrypted`;
  return keepsEveryKey(node.files.get(used)?.masked, node.files.get(restored)?.masked)
    ? undefined
    : removesKey;
}

function signingFlagBlocker(
  now: ManifestSettings,
  then: ManifestSettings,
  { files }: NodeState,
): string | undefined {
  const rotated = rotatedSigningFlag(now, then, (path) => files.get(path)?.sha256 === 'missing');
  return rotated && `it could undo the rotation of a signing key (--${rotated})`;
}

function credentialBlocker(
  { current, restored }: Rollback,
  { nowMs, signingKeys }: NodeState,
): string | undefined {
  const isExpired = ({ validToDate }: X509Certificate) => validToDate.getTime() <= nowMs;
  const bundle = restored.publicParts ?? '';
  const earlier = certificatesIn(bundle);
  if (earlier.length < certificateBlocks(bundle).length)
    return 'the earlier certificate could not be checked';
  const expired = earlier.find(isExpired);
  if (expired)
    return `it would restore a certificate that expired on ${expired.validToDate.toISOString().slice(0, 10)}`;
  if (
    certificatesIn(current.publicParts ?? '').some(
      (one) => one.ca && !isExpired(one) && !earlier.some(({ raw }) => raw.equals(one.raw)),
    )
  )
    return 'it would undo the rotation of a CA';
  const isSigningKey = signingKeys.includes(current.path) || /\b(ca|sa)\.(key|pub)$/.test(current.path);
  return isSigningKey && /^valid key$/m.test(current.publicParts ?? '')
    ? 'it would undo the rotation of a signing key'
    : undefined;
}
