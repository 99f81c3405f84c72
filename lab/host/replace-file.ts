import { renameSync, type WriteFileOptions, writeFileSync } from 'node:fs';

/** Replaces a file atomically. */
export function replaceFile(file: string, content: string | Uint8Array, options?: WriteFileOptions): void {
  writeFileSync(`${file}.new`, content, options);
  renameSync(`${file}.new`, file);
}
