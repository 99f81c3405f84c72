import type { Platform } from '../../platform/platform.ts';
import { shellWord } from '../../shell.ts';
import { sizeOf } from '../../text.ts';
import type { RetainedEtcdData } from '../observation.ts';

const kindDescriptions: Record<RetainedEtcdData['kind'], string> = {
  quarantine: 'data from an unhealthy member',
  snapshot: 'an etcd snapshot',
  archive: 'data from a removed member, archived by the etcd pod',
};

/** Describes a retained directory in one line: contents, size, age, and the command to delete it. */
export function describeRetainedData(
  { kind, runId, path, bytes, changedAt, manifestOut, empty }: RetainedEtcdData,
  now: string,
  { advice }: Platform,
): string {
  const run = runId === undefined ? '' : `, from run ${runId}`;
  const contents = empty ? 'a quarantine without data' : kindDescriptions[kind];
  const what = `${path}: ${contents}${run}, ${sizeOf(bytes)}, ${ageOf(changedAt, now)}`;
  if (!manifestOut) return `${what}; when no longer needed: sudo rm -rf -- ${shellWord(path)}`;
  return `${what}; contains the etcd manifest: ${advice.onQuarantinedManifest}`;
}

function ageOf(changedAt: string, now: string): string {
  const hours = (Date.parse(now) - Date.parse(changedAt)) / 3_600_000;
  if (!(hours >= 1)) return 'less than an hour old';
  if (hours < 2) return 'an hour old';
  return hours < 48 ? `${Math.floor(hours)} hours old` : `${Math.floor(hours / 24)} days old`;
}
