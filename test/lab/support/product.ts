import { join } from 'node:path';

/** Set to the directory of an installed package to run the lab tests against it, instead of this checkout. */
const installed = process.env['CPR_TEST_PACKAGE'];

/** The entry point of the CLI or the worker under test. */
export function mainOf(program: 'client' | 'worker'): string {
  return installed
    ? join(installed, 'dist', program, 'main.js')
    : join(import.meta.dirname, '../../..', program, 'main.ts');
}
