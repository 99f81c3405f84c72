import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Returns why a directory is not writable. It is created on first use, so a parent is checked if it is missing. */
export async function writeFault(directory: string): Promise<string | undefined> {
  try {
    await access(directory, constants.W_OK | constants.X_OK);
    return undefined;
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    const parent = dirname(directory);
    return code === 'ENOENT' && parent !== directory ? writeFault(parent) : code;
  }
}
