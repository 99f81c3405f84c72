import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pipeline, Readable } from 'node:stream';
import type { Bytes } from './bytes.ts';
import { UnsupportedFormat } from './format.ts';

/** Decompresses with a program of the system, through pipes. */
export async function* throughProgram(program: 'bzip2' | 'xz', bytes: Bytes): AsyncGenerator<Uint8Array> {
  const child = spawn(program, ['-dc'], { stdio: ['pipe', 'pipe', 'ignore'] });
  try {
    await once(child, 'spawn');
  } catch {
    throw new UnsupportedFormat(`it needs the program ${program}, which must be installed first`, 'tar -xf');
  }
  const exitCode = new Promise((resolve) => child.once('close', resolve));
  // If the input fails, the program sees a truncated file.
  pipeline(Readable.from(bytes, { objectMode: false }), child.stdin, () => {});
  try {
    yield* child.stdout as Bytes;
    if ((await exitCode) !== 0) throw new Error(`the ${program} data is truncated or corrupt`);
  } finally {
    child.kill();
  }
}
