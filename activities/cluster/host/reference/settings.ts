import { posix } from 'node:path';
import type { FileRole, HostChanges } from '../../../../domain/cluster/host/changes.ts';
import type { Program } from '../../../../domain/cluster/host/programs.ts';
import { linesOf, requireValue, type Values } from '../../../connections/node/script-values.ts';
import { hostPathOf, settingsOf } from '../changes/manifest-settings.ts';
import { parseChanges, parseImages } from '../changes/parse-changes.ts';
import { type NodeFile, parseListing } from '../changes/report.ts';
import { configMapEntry, parseStoredObjects, type StoredObject } from './stored-objects.ts';

/** What `reference/read-settings.sh` found on a master. It is not redacted, and must not leave the activity. */
export interface Settings {
  /** The files that a program reads, or would read if they existed. */
  files: TrackedFile[];
  /** The content of these files and of their copies, by path. */
  contents: Map<string, NodeFile>;
  changes: HostChanges;
  /** Each line is `PATH COPY`, for a file that is missing or empty. */
  copies: string[];
  /** The certificates of CAs, in PEM format: those that the API server has published, or a healthy master's. */
  authorities: string;
  /** The paths whose content is the same as in the last known good configuration, or in their package. */
  unchanged: Set<string>;
  /** When the kubelet first started on this node. */
  installedMs: number;
  objects: StoredObject[];
  clusterConfiguration: string | undefined;
  kubeletConfiguration: string | undefined;
  patches: string | undefined;
  /** The directories with a cluster's etcd data. */
  etcdData: string[];
  /** The API server's etcd servers, if they do not appear to include a static pod on this master. */
  externalEtcd: string[];
  /** Whether one of these servers is a systemd unit on this master. */
  hasEtcdUnit: boolean;
  /** A recovery, or a person who followed cpr's advice, has set etcd's manifest aside. */
  isEtcdStopped: boolean;
  /** Undefined if the runtime did not list them. */
  images: string[] | undefined;
  runtime: { name: string; endpoint: string; defaults: string };
  /** Each line is `MODE PATH`, or `missing NAME [PATH COPY SHA256]`. */
  programs: string[];
}

export interface TrackedFile extends NodeFile {
  role: FileRole;
  readBy: Program[];
}

export function parseSettings(values: Values): Settings {
  const { changes, files: contents } = parseChanges(values) ?? {};
  if (!changes || !contents?.size) throw new Error(changes?.incomplete ?? 'the node reported no files');
  const textOf = (key: string) => values[key] ?? '';
  const { entries } = parseListing(requireValue(values, 'changes.current'));
  const recorded = parseListing(requireValue(values, 'changes.recorded')).entries;
  const objects = parseStoredObjects(textOf('objects'));
  const certificateTimes = linesOf(requireValue(values, 'changes.certificateTimes')).map(Number);
  return {
    files: [...Map.groupBy(entries, ({ path }) => path)].map(([path, own]) =>
      Object.assign({ role: own[0]!.role, readBy: programsIn(own) }, contents.get(path)),
    ),
    contents,
    changes,
    copies: linesOf(textOf('copies')),
    authorities: [
      textOf('authorities'),
      ...['client-ca-file', 'requestheader-client-ca-file'].map((entry) =>
        configMapEntry(objects, 'extension-apiserver-authentication', entry),
      ),
    ].join('\n'),
    unchanged: new Set([
      ...recorded.filter(({ path, sha256 }) => contents.get(path)?.sha256 === sha256).map(({ path }) => path),
      ...linesOf(textOf('packaged')),
    ]),
    installedMs: certificateTimes.length === 0 ? 0 : Math.min(...certificateTimes) * 1000,
    objects,
    clusterConfiguration: configMapEntry(
      objects,
      'kubeadm-config',
      'ClusterConfiguration',
      values['kubeadmConfig'],
    ),
    kubeletConfiguration: configMapEntry(objects, 'kubelet-config', 'kubelet', values['kubeletConfig']),
    patches: values['patches'],
    etcdData: linesOf(textOf('etcdData')).map((path) => posix.resolve('/', path)),
    externalEtcd: textOf('externalEtcd').split(',').filter(Boolean),
    hasEtcdUnit: textOf('hasEtcdUnit') === 'yes',
    isEtcdStopped: values['changes.etcdStopped'] !== undefined,
    images: parseImages(values['images']),
    runtime: {
      name: requireValue(values, 'runtimeName'),
      endpoint: requireValue(values, 'runtimeEndpoint'),
      defaults: textOf('containerdDefaults'),
    },
    programs: linesOf(textOf('programs')),
  };
}

function programsIn(entries: { program: Program | undefined }[]): Program[] {
  return [...new Set(entries.flatMap(({ program }) => program ?? []))].toSorted();
}

/** The file from which the kubelet runs a component, if there is one. */
export function manifestOf({ files }: Settings, program: Program): TrackedFile | undefined {
  const manifests = files.filter(({ role, readBy }) => role === 'manifest' && readBy.includes(program));
  const usual = manifests.find(({ path }) => posix.basename(path) === `${program}.yaml`);
  return usual?.sha256 === 'missing' ? (manifests.find((one) => one !== usual) ?? usual) : usual;
}

export function isAuditPolicy({ path, role }: TrackedFile, settings: Settings): boolean {
  if (role !== 'configuration') return false;
  const pod = settingsOf('kube-apiserver', manifestOf(settings, 'kube-apiserver')?.text ?? '');
  return hostPathOf(pod, 'audit-policy-file') === path;
}
