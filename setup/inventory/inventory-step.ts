import { changeFile, readIfExists } from '../files/replace-file.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { describeEntry, type Entry, withEntry } from './entry.ts';

/** Plans the cluster's inventory entry. Other entries and keys that setup does not manage are preserved. */
export async function inventoryStep(file: string, cluster: string, entry: Entry): Promise<Step> {
  const bytes = await readIfExists(file);
  if (withEntry(file, bytes, cluster, entry) === undefined) return upToDate(file);
  // Reread the file, which may have changed since planning.
  const apply = () => changeFile(file, (now) => withEntry(file, now, cluster, entry));
  return writeStep(file, bytes !== undefined, describeEntry(bytes, cluster, entry), apply);
}
