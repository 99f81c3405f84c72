import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { parseFiles } from '../../../../../activities/cluster/host/changes/report.ts';
import { compareMaster } from '../../../../../activities/cluster/host/reference/compare-master.ts';
import { inputFor } from '../../../../../activities/cluster/host/reference/revert-input.ts';
import type { NodeTransport } from '../../../../../activities/connections/node/transport.ts';
import type { Difference } from '../../../../../domain/cluster/host/differences.ts';
import { recordingPath } from './record-master.ts';

type Values = Record<string, string>;

const recording: Record<string, Values> = JSON.parse(gunzipSync(readFileSync(recordingPath)).toString());

export const healthyFiles = new Map(
  [...parseFiles(recording['read-settings.sh']!)].flatMap(([path, { text }]) =>
    text ? [[path, text] as const] : [],
  ),
);

/** The public parts of the certificates, keys and kubeconfigs. */
export const healthyCredentials = recording['generate-reference.sh']!['credentials']!;

/** The script's values for a master whose last known good configuration has a copy of this healthy file. */
export function withRecordOf(path: string): Values {
  const values = recording['read-settings.sh']!;
  const entry = values['changes.current']!.split('\n').find((line) => line.endsWith(` ${path}`))!;
  const state = entry.split(' ')[3];
  const copy = `changes.file.${parseFiles(values).size}`;
  return {
    'changes.recorded': `${entry}\n`,
    [copy]: `${state} 1 file ${values['changes.copies']}/${state}`,
    [`${copy}.text`]: healthyFiles.get(path)!,
  };
}

/** Compares the recorded master after these files have been given a new content, or removed. */
export async function compareWith(
  changed: Record<string, string | undefined>,
  changeObjects = (objects: string) => objects,
  { credentials = healthyCredentials, ...more }: Values = {},
) {
  const settings = { ...recording['read-settings.sh'], ...more };
  settings['objects'] = changeObjects(settings['objects']!);
  for (const [key, value] of Object.entries(settings)) {
    const path = /^changes\.file\.\d+$/.test(key) && value.split(' ')[3]!;
    if (!path || !(path in changed)) continue;
    const text = changed[path];
    settings[key] = `${text === undefined ? 'missing' : hash('sha256', text)} 4000000000000000 file ${path}`;
    settings[`${key}.text`] = text ?? '';
  }
  const exists = (path: string) => settings['changes.current']!.includes(` ${path}\n`);
  const run: NodeTransport['run'] = async ({ script, args = [] }) =>
    script === 'read-settings.sh'
      ? settings
      : {
          ...recording[script],
          credentials,
          missing: args
            .slice(2)
            .filter((path) => !exists(path))
            .join('\n'),
        };
  const compared = await compareMaster({
    platformName: 'kubeadm',
    transport: { run, stream: run },
    signal: new AbortController().signal,
    master: { name: 'master-0', address: 'master-0' },
    healthy: undefined,
    hasOtherMasters: false,
  });
  return {
    ...compared.differences,
    compared,
    /** The content that the repair would write. */
    reverted: (...chosen: Difference[]): string => {
      const input = inputFor(compared, [
        chosen[0]!.path,
        chosen[0]!.sha256,
        chosen.map(({ id }) => id).join(),
      ]);
      return Buffer.from(input.trim().split(' ').at(-1)!, 'base64').toString();
    },
  };
}

/** The arguments of `replace` that add a flag to a manifest. */
export const addFlag = (flag: string): [RegExp, string] => [/^ {4}- --.*\n/m, `$&    - ${flag}\n`];
