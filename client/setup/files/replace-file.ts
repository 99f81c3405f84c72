import * as files from '../../../lib/change-file.ts';
import { setupFailed } from '../error.ts';

export const changeFile: typeof files.changeFile = (...args) => files.changeFile(...args).catch(asSetupError);
export const readIfExists: typeof files.readIfExists = (file) => files.readIfExists(file).catch(asSetupError);

function asSetupError(error: unknown): never {
  throw error instanceof files.FileError ? setupFailed(error.message, error.next) : error;
}
