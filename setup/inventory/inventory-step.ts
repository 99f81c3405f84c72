import { changeFile, readIfExists } from '../files/replace-file.ts';
import { done, type Step } from '../step.ts';
import { describeEntry, type Entry, withEntry } from './entry.ts';

/** Plans the cluster's inventory entry. Other entries and keys that setup does not manage are preserved. */
export async function inventoryStep(file: string, cluster: string, entry: Entry): Promise<Step> {
  const bytes = await readIfExists(file);
  if (withEntry(file, bytes, cluster, entry) === undefined) return done('host', file);
  return {
    where: 'host',
    what: file,
    change: bytes ? 'change' : 'create',
    details: describeEntry(bytes, cluster, entry),
    // Reread the file, which may have changed since planning.
    apply: () => changeFile(file, (now) => withEntry(file, now, cluster, entry)),
  };
}
