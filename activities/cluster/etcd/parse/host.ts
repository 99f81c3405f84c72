import { posix } from 'node:path';
import { parse } from 'yaml';
import { defaultDataDirectory } from '../../../../domain/cluster/etcd/names.ts';
import type {
  DataDirectory,
  EtcdHost,
  EtcdLogSignature,
} from '../../../../domain/cluster/etcd/observation.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { count, hash, linesOf, requireValue, type Values } from '../../../connections/node/script-values.ts';
import { parseAddresses } from '../../host/parse-configuration.ts';

/**
 * Checks the headers of etcd's files, which `observe-etcd.sh` sends in hexadecimal. Undefined means no fault was found.
 */

const magic = 0xed0c_daed;

/** A bbolt file starts with a 16-byte page header, followed by the meta page, which ends with its FNV-1a checksum. */
const metaAt = 16;
const checksumAt = 72;
const metaEnds = 80;

/** Throws on a missing or invalid key, so partial output is never used. */
export function parseHost(values: Values): EtcdHost {
  return {
    data: parseData(values),
    manifest: parseManifest(values),
    certificates: parseCertificateFiles(requireValue(values, 'certificates')),
    log: parseLog(requireValue(values, 'log')),
    ...(values['logUnreadable'] !== undefined && { logUnreadable: true }),
    ...(isDatabaseDamaged(values) && { databaseDamaged: true }),
    ...(values['addresses'] && { addresses: parseAddresses(values['addresses']) }),
    ...parseWithoutOperator(values),
    ...parseImage(values),
  };
}

/** From `etcd_tools::report_image`, which only kubeadm needs: OpenShift's image always has every tool. */
export function parseImage({ image, programs }: Values): Pick<EtcdHost, 'image'> {
  if (!image) return {};
  const names = programs && { programs: linesOf(programs).map((path) => verbatim(posix.basename(path))) };
  return { image: { name: verbatim(image, 300), ...names } };
}

function parseWithoutOperator({ kubelet, apiServer, peerUrl, missingAddress }: Values): Partial<EtcdHost> {
  if (kubelet === undefined) return {};
  const hasValidPeerUrl = peerUrl !== undefined && /^https?:\/\/[\][A-Za-z\d.:-]+$/.test(peerUrl);
  return {
    kubeletResponds: kubelet === 'responds',
    apiServerReady: apiServer === 'ready',
    ...(hasValidPeerUrl && { peerUrl: verbatim(peerUrl, 300) }),
    ...(missingAddress && { missingAddress: verbatim(missingAddress, 60) }),
  };
}

/** Free space under /var/lib. `snapshot-etcd.sh` avoids etcd's own disk if that disk is too small. */
export function parseFreeSpace(values: Values): { freeBytes: number } {
  return { freeBytes: count(requireValue(values, 'room'), 'room') };
}

/** True for any evidence of corruption outside the WAL and the Raft snapshots. */
function isDatabaseDamaged(values: Values): boolean {
  const log = requireValue(values, 'log');
  const ofRaft = Number(/^raftUnusable=(\d+)$/m.exec(log)?.[1] ?? 0);
  return (
    values['data.state'] === 'present' &&
    (parseLog(log).dataCorrupt > ofRaft ||
      databaseFault(requireValue(values, 'data.database'), defaultDataDirectory) !== undefined)
  );
}

function parseData(values: Values): DataDirectory {
  const state = requireValue(values, 'data.state');
  if (state !== 'present' && state !== 'empty' && state !== 'missing' && state !== 'unknown')
    throw new Error(`data.state: '${redact(state, 40)}' is not a valid state`);
  const path = verbatim(values['data.path'] ?? defaultDataDirectory, 300);
  const walDirectory = verbatim(values['data.walDirectory'] ?? '', 300);
  return {
    ...(path === defaultDataDirectory ? {} : { path }),
    ...(walDirectory && { walDirectory }),
    state,
    ...(state === 'unknown' && { error: redact(requireValue(values, 'data.error'), 300) }),
    faults: state === 'present' ? faultsIn(values, path, walDirectory) : [],
    freeBytes: count(requireValue(values, 'data.free'), 'data.free'),
    writable: requireValue(values, 'data.writable') === 'yes',
    ownMount: requireValue(values, 'data.ownMount') === 'yes',
  };
}

function faultsIn(values: Values, path: string, walDirectory: string): string[] {
  return [
    databaseFault(requireValue(values, 'data.database'), path),
    walFault(requireValue(values, 'data.log'), walDirectory || `${path}/member/wal`),
  ].filter((fault) => fault !== undefined);
}

/**
 * Compares the manifest with the operator's copy of its revision. Without a copy, as on plain Kubernetes, it counts as
 * unchanged.
 */
function parseManifest(values: Values): EtcdHost['manifest'] {
  const body = values['manifest.body'];
  if (body === undefined) return { state: values['manifest.quarantined'] ? 'quarantined' : 'missing' };
  const sha256 = hash(requireValue(values, 'manifest.sha256'), 'manifest.sha256');
  const revision = revisionIn(body);
  if (revision === undefined) return { state: 'unparsable', sha256 };
  const copies = requireValue(values, 'manifest.copies').split('\n');
  const copy = copies.find((line) => line.startsWith(`${revision} `));
  return { state: copy === undefined || copy === `${revision} ${sha256}` ? 'present' : 'differs', sha256 };
}

/** The revision label in a pod manifest, or empty if there is none. Undefined if the manifest is not a pod. */
function revisionIn(body: string): string | undefined {
  try {
    const pod = (body.trimStart().startsWith('{') ? JSON.parse(body) : parse(body)) as PodManifest | null;
    if (pod?.kind !== 'Pod') return undefined;
    const revision = pod.metadata?.labels?.['revision'];
    return typeof revision === 'string' || typeof revision === 'number' ? String(revision) : '';
  } catch {
    return undefined;
  }
}

interface PodManifest {
  kind?: unknown;
  metadata?: { labels?: Record<string, unknown> };
}

/** Worst first. */
const fileStates = ['missing', 'unparsable', 'key-mismatch', 'expired', 'usable'] as const;

/** Lines of `<state> <name>`. */
function parseCertificateFiles(text: string): EtcdHost['certificates'] {
  const files = linesOf(text).map((line) => line.split(' '));
  if (files.length === 0 || files.some(([state]) => !fileStates.some((one) => one === state)))
    throw new Error(`certificates: '${redact(text, 80)}' is not a list of states`);
  const state = fileStates.find((one) => files.some(([fileState]) => fileState === one)) ?? 'missing';
  const named = files.filter(([fileState]) => fileState === state && state !== 'usable');
  return { state, detail: named.map(([, name = '']) => redact(name, 260)).join(', ') };
}

const logSignatures: readonly EtcdLogSignature[] = [
  'dataDestroyed',
  'dataCorrupt',
  'addressRefused',
  'certificateUnusable',
  'certificateRejected',
  'removed',
  'diskFull',
];

function parseLog(text: string): EtcdHost['log'] {
  const counts = new Map(
    linesOf(text).map((line) => {
      const [name = '', number = ''] = line.split('=');
      return [name, count(number, name)];
    }),
  );
  const all = logSignatures.map((signature) => [signature, counts.get(signature) ?? 0]);
  const startedEmpty = counts.get('startedEmpty');
  return { ...(Object.fromEntries(all) as EtcdHost['log']), ...(startedEmpty && { startedEmpty }) };
}

/** The database can be opened from either of its two meta pages. One may be invalid because it was read mid-write. */
export function databaseFault(pages: string, directory: string): string | undefined {
  if (pages === 'missing') return `there is no database in ${directory}/member/snap`;
  const isIntact = pages.trim().split(' ').some(isMetaPage);
  return isIntact ? undefined : `neither meta page of ${directory}/member/snap/db is valid`;
}

function isMetaPage(hexadecimal: string): boolean {
  const page = Buffer.from(hexadecimal, 'hex');
  if (page.length < metaEnds) return false;
  const checksum = fnv1a(page.subarray(metaAt, checksumAt));
  // bbolt uses the byte order of the machine, which is big-endian on IBM Z.
  return page.readUInt32BE(metaAt) === magic
    ? page.readBigUInt64BE(checksumAt) === checksum
    : page.readUInt32LE(metaAt) === magic && page.readBigUInt64LE(checksumAt) === checksum;
}

function fnv1a(bytes: Uint8Array): bigint {
  let checksum = 0xcbf2_9ce4_8422_2325n;
  for (const byte of bytes) checksum = BigInt.asUintN(64, (checksum ^ BigInt(byte)) * 0x100_0000_01b3n);
  return checksum;
}

/** Each WAL file starts with a checksum record: an 8-byte length, then type 4. */
function walFault(bytes: string, directory: string): string | undefined {
  if (bytes === 'missing') return `there is no file in ${directory}`;
  const header = Buffer.from(bytes, 'hex');
  const isRecord = header.length >= 10 && header[8] === 0x08 && header[9] === 0x04;
  return isRecord ? undefined : `the newest file in ${directory} does not start with a valid record`;
}
