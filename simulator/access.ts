import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type Check, good, wrong } from '../domain/check.ts';

/** A practice cluster only needs access to its state file, which may not exist yet. */
export async function checkSimulated(file: string): Promise<Check[]> {
  if ((await canWrite(file)) ?? (await canWrite(dirname(file))))
    return [good('simulated', `Practice cluster: the masters and the API are simulated in ${file}`)];
  return [
    wrong(
      'simulated',
      `The worker cannot write ${file}, the state file of the practice cluster`,
      'Make it writable, or set a different file under `simulated`.',
    ),
  ];
}

/** Undefined if the path does not exist. */
function canWrite(path: string): Promise<boolean | undefined> {
  return access(path, constants.W_OK).then(
    () => true,
    (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : false),
  );
}
