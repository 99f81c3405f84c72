import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { stringify } from 'yaml';
import { decimalId } from '../../../domain/cluster/etcd/member-id.ts';
import type { EtcdAlarm, MemberView } from '../../../domain/cluster/etcd/member.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { type GatheredObservation, observationFile } from '../gathered-observation.ts';
import { objectFiles } from './objects.ts';
import { namespacedFiles } from './pods.ts';

/** Owner-only: the output contains no secrets, but it lists every address. */
const modes = { file: 0o600, directory: 0o700 };

const archiveExtension = /\.(tar|tar\.gz|tgz)$/;

type TextFile = [path: string, text: string];

/**
 * Converts an observation to must-gather files: the standard files that other tools read, as far as the data allows,
 * and the observation itself, from which `cpr diagnose` reproduces the same findings.
 */
export function filesOf(gathered: GatheredObservation): TextFile[] {
  const at = gathered.observation.at.replace('T', ' ').replace('Z', ' +0000 UTC');
  return [
    [observationFile, `${JSON.stringify(gathered, null, 2)}\n`],
    ['timestamp', `${at}\n${at}\n`],
    ...[...objectFiles(gathered), ...namespacedFiles(gathered)].map(([path, object]): TextFile => [
      path,
      `---\n${stringify(object, { indentSeq: false, sortMapEntries: true })}`,
    ]),
    ...etcdFiles(gathered),
  ];
}

/** Writes a directory, or an archive if the path has an archive extension. Throws `EEXIST` if the path exists. */
export async function writeMustGather(gathered: GatheredObservation, path: string): Promise<void> {
  const files = filesOf(gathered);
  await (archiveExtension.test(path)
    ? writeArchive(files, path, gathered.observation.at)
    : writeDirectory(files, path));
}

async function writeDirectory(files: TextFile[], path: string): Promise<void> {
  await mkdir(path, { mode: modes.directory });
  for (const [name, text] of files) {
    const file = join(path, name);
    await mkdir(dirname(file), { recursive: true, mode: modes.directory });
    await writeFile(file, text, { flag: 'wx', mode: modes.file });
  }
}

async function writeArchive(files: TextFile[], path: string, at: string): Promise<void> {
  const archive = pack();
  const folder = basename(path).replace(archiveExtension, '');
  for (const [name, text] of files)
    archive.entry({ name: `${folder}/${name}`, mode: modes.file, mtime: new Date(at) }, text);
  archive.finalize();
  // An observation is a few megabytes at most, so buffering is safe.
  const tar = await buffer(archive);
  await writeFile(path, path.endsWith('.tar') ? tar : gzipSync(tar), { flag: 'wx', mode: modes.file });
}

/** The members' responses, in the format of `etcdctl -w json`. */
function etcdFiles({ observation, etcd }: GatheredObservation): [path: string, text: string][] {
  const views =
    etcd?.masters.map(({ view }) => view) ?? observation.masters.flatMap(({ member }) => member ?? []);
  const lister = views.find(({ members }) => members.known);
  if (!lister?.members.known) return [];
  const header = headerOf(lister);
  const members = lister.members.value;
  const urlOf = (id: string) => members.find((member) => member.id === id)?.clientUrls[0] ?? '';
  const responses = {
    member_list: {
      header,
      members: members.map(({ id, name, peerUrls, clientUrls, learner }) => ({
        ID: number(id),
        name,
        peerURLs: peerUrls,
        clientURLs: clientUrls,
        isLearner: learner,
      })),
    },
    endpoint_status: views.flatMap((view) => {
      const [self, status] = [valueOf(view.self), valueOf(view.status)];
      if (!self || !status) return [];
      const { leader, dbSizeBytes, dbInUseBytes, dbQuotaBytes, learner, revision, ...more } = status;
      const Status = {
        header: { ...headerOf(view), revision },
        ...more,
        leader: number(leader),
        dbSize: dbSizeBytes,
        dbSizeInUse: dbInUseBytes,
        ...ifDefined({ dbSizeQuota: dbQuotaBytes }),
        ...(learner ? { isLearner: true } : {}),
      };
      return [{ Endpoint: urlOf(self.memberId), Status }];
    }),
    endpoint_health: (valueOf(lister.reach) ?? []).map(({ memberId, healthy, detail }) => ({
      endpoint: urlOf(memberId),
      health: healthy,
      error: healthy ? undefined : detail,
    })),
    alarm_list: { header, alarms: alarmsIn(views) },
  };
  return Object.entries(responses).map(([name, response]) => [
    `etcd_info/${name}.json`,
    `${withIds(response)}\n`,
  ]);
}

const alarmNumbers: Record<EtcdAlarm['type'], number> = { NOSPACE: 1, CORRUPT: 2, OTHER: 3 };

function alarmsIn(views: MemberView[]) {
  const alarms = views.flatMap((view) => valueOf(view.alarms) ?? []);
  const once = new Map(alarms.map((alarm) => [`${alarm.memberId} ${alarm.type}`, alarm]));
  return [...once.values()].map(({ memberId, type }) => ({
    memberID: number(memberId),
    alarm: alarmNumbers[type],
  }));
}

function headerOf(view: MemberView) {
  const { clusterId = '0', memberId = '0' } = valueOf(view.self) ?? {};
  return { cluster_id: number(clusterId), member_id: number(memberId) };
}

/** Marks strings to be written as numbers, because JavaScript numbers cannot hold 64-bit IDs. No name contains it. */
const MARK = '\ue000';

function number(hexadecimal: string): string {
  return `${MARK}${decimalId(hexadecimal)}`;
}

function withIds(response: object): string {
  return JSON.stringify(response).replaceAll(new RegExp(`"${MARK}(\\d+)"`, 'g'), '$1');
}
