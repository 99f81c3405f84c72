import { createHash, hash } from 'node:crypto';
import { isIP } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { hostOf } from '../../domain/cluster/etcd/addresses.ts';
import { signerOf } from '../../domain/cluster/host/kubeadm-certificates.ts';
import { hostAndPort, isSecondAddress } from '../../domain/cluster/host/new-machine.ts';
import type { BackupContents } from '../../domain/runbooks/control-plane-rebuild/observation.ts';
import type { RebuildParameters } from '../../domain/runbooks/control-plane-rebuild/parameters.ts';
import { messageOf } from '../../domain/text.ts';
import { parsePem } from '../../lib/pem.ts';
import { type Files, textOf, unpackFiles } from '../cluster/new-machine/archive.ts';
import {
  KUBELET_FLAGS,
  manifestPath,
  parseYamlFile,
  podIn,
  readSettings,
} from '../cluster/new-machine/settings.ts';
import { redact } from '../common/redact.ts';
import type { FileChunk } from '../connections/storage/snapshot-reader.ts';

/** A backup that was decrypted and verified in memory. */
export interface OpenBackup {
  contents: BackupContents;
  files: Files;
  /** Decrypts it again, because a snapshot may not fit in memory. */
  decrypt(): AsyncIterable<FileChunk>;
}

const MAX_FILES_BYTES = 256 * 2 ** 20;
/** etcd stores a member as JSON, directly after its key. */
const storedMember =
  /[0-9a-f]{8}\{"id":\d+,"peerURLs":\["([^"]{1,300})"[^}]{0,300}?"name":"([a-z0-9.-]{1,253})"/g;
const LONGEST_MEMBER = 1000;

const kubeconfigSchema = z.object({
  clusters: z.array(z.object({ cluster: z.object({ server: z.url() }) })).length(1),
});

/** Throws unless the chunks are a backup of a kubeadm master with its own etcd. */
export async function readBackup(
  name: string,
  chunks: AsyncIterable<FileChunk>,
): Promise<Omit<OpenBackup, 'decrypt'>> {
  const { archive, ...read } = await readChunks(chunks);
  if (archive.length === 0) throw new Error("it is only a snapshot, without the control plane's files");
  const { files, ...master } = await readMaster(archive);
  return { files, contents: { name, ...read, filesSha256: hash('sha256', archive), ...master } };
}

/** Why ControlPlaneRebuild would reject a backup with this archive of the control plane's files, if it would. */
export async function whyNoRebuild(archive: Buffer): Promise<string | undefined> {
  try {
    const [external] = (await readMaster(archive)).externalCas;
    return external && `the key of ${external} is not in the backup`;
  } catch (error) {
    return redact(messageOf(error), 300);
  }
}

async function readMaster(archive: Buffer) {
  const files = await unpackFiles(gunzipSync(archive, { maxOutputLength: MAX_FILES_BYTES }));
  if (!files.has(manifestPath('kube-apiserver'))) throw new Error('it is not a backup of a kubeadm cluster');
  if (!files.has(manifestPath('etcd'))) throw new Error('its etcd did not run as a static pod');
  const { server } = parseYamlFile(files, '/etc/kubernetes/admin.conf', kubeconfigSchema).clusters[0]!
    .cluster;
  const settings = readSettings(files, hostAndPort(hostOf(server), Number(new URL(server).port || 443)), [
    ...files.keys(),
  ]);
  const node = podIn(files, 'etcd').flags.get('name') ?? '';
  if (!/^[a-z0-9][a-z0-9.-]*$/.test(node)) throw new Error('its etcd member is not named after a node');
  return { files, node, settings, ...readCertificates(files, settings.directories.certificates) };
}

async function readChunks(chunks: AsyncIterable<FileChunk>) {
  const archive: Uint8Array[] = [];
  const digest = createHash('sha256');
  const members = new Map<string, BackupContents['members'][number]>();
  let [size, tail, time] = [0, '', ''];
  for await (const { name, isSnapshot, bytes } of chunks) {
    if (!isSnapshot) {
      archive.push(bytes);
      time = name.replace(/^\D+([\d-]+)_(..)(..)(..).*/, '$1T$2:$3:$4.000Z');
      continue;
    }
    digest.update(bytes);
    size += bytes.length;
    tail = tail.slice(-LONGEST_MEMBER) + Buffer.from(bytes).toString('latin1');
    if (!tail.includes('"peerURLs"')) continue;
    for (const [, url = '', member = ''] of tail.matchAll(storedMember))
      if (isIP(hostOf(url)) !== 0) members.set(`${member} ${url}`, { name: member, address: hostOf(url) });
  }
  return {
    archive: Buffer.concat(archive),
    time,
    snapshot: { sha256: digest.digest('hex'), bytes: size },
    members: [...members.values()],
  };
}

function readCertificates(files: Files, directory: string): Pick<BackupContents, 'expiry' | 'externalCas'> {
  const authorities = [...new Set(Object.values(signerOf))];
  const pathOf = (role: string) => `${directory}/${role.replace(/^etcd-/, 'etcd/')}`;
  const expiry = [...authorities, ...Object.keys(signerOf)].flatMap((role) => {
    const kubeconfig = files.get(`/etc/kubernetes/${role}`)?.content?.toString() ?? '';
    const [, embedded] = /client-certificate-data"?: *"?([\w+/=]+)/.exec(kubeconfig) ?? [];
    const pem = embedded ? Buffer.from(embedded, 'base64') : files.get(`${pathOf(role)}.crt`)?.content;
    if (!pem) return [];
    const certificate = parsePem(pem);
    if (!certificate) throw new Error(`the certificate ${role} is damaged`);
    return [[role, certificate.validToDate.toISOString()] as const];
  });
  return {
    expiry: Object.fromEntries(expiry),
    externalCas: authorities.filter((role) => !files.has(`${pathOf(role)}.key`)),
  };
}

/**
 * Adapts the backup's files so that the machine is the only etcd member, under its own node name. The primary address
 * is changed separately, by `change-address.sh`.
 */
export function filesForMachine(
  files: Files,
  { machine: { name, address, secondAddress }, hostname }: Pick<RebuildParameters, 'machine' | 'hostname'>,
): Files {
  const edited = new Map(files);
  const edit = (path: string, change: (text: string) => string) =>
    edited.set(path, { ...files.get(path)!, content: Buffer.from(change(textOf(files, path))) });
  const peerUrl = podIn(files, 'etcd').flags.get('initial-advertise-peer-urls');
  edit(manifestPath('etcd'), (text) =>
    text
      .replaceAll(/--name=[\w.-]+/g, `--name=${name}`)
      .replaceAll(/--initial-cluster=[^\s"']*\d/g, `--initial-cluster=${name}=${peerUrl}`),
  );
  if (podIn(edited, 'etcd').flags.get('name') !== name)
    throw new Error("--name in etcd's manifest cannot be edited");
  const override = hostname === name ? '' : `--hostname-override=${name} `;
  edit(KUBELET_FLAGS, (text) =>
    text
      .replaceAll(/--(hostname-override|provider-id)=[^\s"]* ?/g, '')
      .replace(/(?<=--node-ip=)[^\s"]+/, (ips) =>
        ips.replaceAll(/[^,]+/g, (ip) =>
          secondAddress && isSecondAddress(ip, address) ? secondAddress : ip,
        ),
      )
      .replace(/^KUBELET_KUBEADM_ARGS="/m, `$&${override}`),
  );
  return edited;
}
