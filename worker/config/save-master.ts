import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { MasterChange } from '../../activities/master-replacement/record-master.ts';
import { changeFile } from '../../lib/change-file.ts';
import { deleteIn, setIn } from './edit-yaml.ts';
import { parseInventory } from './inventory.ts';
import { type WrittenText, writtenTextOf } from './written-text.ts';

/** Replaces one master in the inventory file, and keeps its comments. Throws if anything else would change. */
export function saveMaster(file: string, { cluster, old, name, entry }: MasterChange): Promise<void> {
  const parse = ({ plain }: WrittenText) => parseInventory(plain, { file, baseDir: dirname(file) });
  return changeFile(file, (bytes) => {
    const before = writtenTextOf(bytes);
    const expected = parse(before);
    const masters = expected.clusters[cluster]?.masters;
    if (!masters) throw new Error(`${file} no longer lists ${cluster}`);
    const at = ['clusters', cluster, 'masters'];
    const isRenamed = old !== name && Object.hasOwn(masters, old);
    if (!isRenamed && isDeepStrictEqual(masters[name], entry)) return undefined;
    let after = before;
    for (const [key, value] of Object.entries<string | number>({ ...entry }))
      after = setIn(after, [...at, name, key], value);
    if (isRenamed) after = deleteIn(after, [...at, old]);
    delete masters[old];
    masters[name] = entry;
    if (!isDeepStrictEqual(parse(after), expected))
      throw new Error(`the edit would change other settings in ${file}`);
    return after.bytes();
  });
}
