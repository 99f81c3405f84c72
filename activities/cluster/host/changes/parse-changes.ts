import { posix } from 'node:path';
import { z } from 'zod';
import type {
  ConfigurationRecord,
  HostChanges,
  MachineFacts,
  PackageChange,
} from '../../../../domain/cluster/host/changes.ts';
import { components } from '../../../../domain/cluster/host/programs.ts';
import { messageOf } from '../../../../domain/text.ts';
import { redact } from '../../../common/redact.ts';
import {
  epochMs,
  isoTime,
  linesOf,
  requireValue,
  type Values,
} from '../../../connections/node/script-values.ts';
import { compareFiles } from './compare-files.ts';
import { signingKeysOf } from './manifest-hazards.ts';
import { settingsOf } from './manifest-settings.ts';
import { parsePackages } from './packages.ts';
import { type Entry, type Listing, type NodeFile, parseBackups, parseFiles, parseListing } from './report.ts';

/** How far back to look for edited files. An edit often takes effect only at a restart, which may be weeks later. */
const RECENT_MS = 60 * 86_400_000;
/** kubeadm still writes files for this long after the kubelet's first start. */
const INSTALLATION_MS = 30_000;

/** Parses the results of `lib/changes/host-changes.sh`. Undefined if nothing was wrong, so it did not run. */
export function parseChanges(
  values: Values,
): { changes: HostChanges; files: Map<string, NodeFile> } | undefined {
  let error = values['changes.error'];
  try {
    if (values['changes.current'] !== undefined) {
      const files = parseFiles(values);
      return { changes: changesIn(values, files), files };
    }
  } catch (thrown) {
    error = messageOf(thrown);
  }
  if (error === undefined) return undefined;
  const record = { state: 'damaged', why: 'it could not be read' } as const;
  return {
    changes: { record, current: { versions: {} }, files: [], packages: [], incomplete: redact(error) },
    files: new Map(),
  };
}

function changesIn(values: Values, files: Map<string, NodeFile>): HostChanges {
  const value = (name: string) => requireValue(values, `changes.${name}`);
  const copyOf = ({ path, sha256, state }: Entry) =>
    files.get(files.get(path)?.sha256 === sha256 ? path : `${value('copies')}/${state}`);
  const [current, recorded] = [parseListing(value('current')), parseListing(value('recorded'))];
  const [pods, recordedPods] = [podsIn(current, ({ path }) => files.get(path)), podsIn(recorded, copyOf)];
  current.facts = withImages(current.facts, pods);
  recorded.facts = withImages(recorded.facts, recordedPods);
  const nowMs = epochMs(values, 'endedAt');
  const [firstStart = 0] = linesOf(value('certificateTimes'))
    .map(Number)
    .toSorted((one, other) => one - other);
  const sinceMs = Math.max(nowMs - RECENT_MS, firstStart * 1000 + INSTALLATION_MS);
  const compared = compareFiles({
    current,
    recorded,
    copyOf,
    sinceMs,
    backups: parseBackups(values),
    isGenerated: values['changes.generated'] !== undefined,
    node: {
      nowMs,
      files,
      facts: current.facts,
      images: parseImages(values['changes.images']),
      etcdData: linesOf(values['changes.etcdData'] ?? '').map((path) => posix.resolve('/', path)),
      isEtcdStopped: values['changes.etcdStopped'] !== undefined,
      isUnencrypted: values['changes.unencrypted'] !== undefined,
      signingKeys: [...pods, ...recordedPods].flatMap(({ settings }) => signingKeysOf(settings)),
    },
  });
  return {
    record: recordOf(value('generation'), value('damage'), recorded.facts),
    current: current.facts,
    files: compared,
    packages: [
      ...parsePackages(value('packages'), value('zone'), sinceMs),
      ...parseMachineConfig(values['changes.machineConfig'] ?? '', sinceMs),
    ],
    ...(value('incomplete') && { incomplete: redact(value('incomplete')) }),
  };
}

/** On OpenShift, packages and their configuration arrive together, as a rendered MachineConfig. */
function parseMachineConfig(text: string, sinceMs: number): PackageChange[] {
  const [, seconds, name] = /^(\d{1,11})\n([\w.-]{1,253})$/.exec(text) ?? [];
  const atMs = Number(seconds) * 1000;
  return name && atMs > sinceMs
    ? [{ name: 'MachineConfig', at: new Date(atMs).toISOString(), to: name }]
    : [];
}

function recordOf(name: string, damage: string, facts: MachineFacts): ConfigurationRecord {
  if (damage) return { state: 'damaged', why: redact(damage) };
  if (!name) return { state: 'absent' };
  const [, number, seconds] = /^\w+-(\d{1,15})-(\d+)/.exec(name) ?? [];
  const at = isoTime(Number(seconds) * 1000, 'changes.generation');
  return { state: 'present', generation: String(Number(number)), at, facts };
}

/**
 * Returns the settings of each component. If a component has several manifests, the one with the usual name is used.
 */
function podsIn({ entries }: Listing, fileOf: (entry: Entry) => NodeFile | undefined) {
  return components.flatMap((component) => {
    const manifests = entries.filter(({ program, role }) => program === component && role === 'manifest');
    const entry = manifests.find(({ path }) => path.endsWith(`/${component}.yaml`)) ?? manifests[0];
    return entry ? { component, settings: settingsOf(component, fileOf(entry)?.text ?? '') } : [];
  });
}

function withImages(facts: MachineFacts, pods: ReturnType<typeof podsIn>): MachineFacts {
  const versions = { ...facts.versions };
  for (const { component, settings } of pods)
    if (settings.image) versions[component] = redact(settings.image);
  return { ...facts, versions };
}

const names = z.array(z.string()).default([]);
const imagesSchema = z.object({ images: z.array(z.object({ repoTags: names, repoDigests: names })).min(1) });

export function parseImages(json = ''): string[] | undefined {
  try {
    return imagesSchema
      .parse(JSON.parse(json))
      .images.flatMap(({ repoTags, repoDigests }) => repoTags.concat(repoDigests));
  } catch {
    return undefined;
  }
}
