import { sizeOf } from '../../../domain/text.ts';
import { type Limits, mustGatherError } from './limits.ts';

/** Tracks one pass over a must-gather. Beyond a limit, each function aborts `signal` and throws. */
export interface Usage {
  /** Aborting stops the whole read, whereas a thrown error would count as damage to one file. */
  signal: AbortSignal;
  /** Refuses by the declared size, before anything is decompressed. */
  addFile: (size: number) => void;
  addBytes: (bytes: number) => void;
  enterArchive: (depth: number, name: string) => void;
  /** The deepest nesting so far. */
  deepest: () => number;
}

export function trackUsage(path: string, limits: Limits): Usage {
  const stop = new AbortController();
  const used = { bytes: 0, files: 0, nesting: 0 };
  const refuse = (what: string, next: string) => {
    stop.abort(mustGatherError(`${path} exceeds the limit of ${what}.`, next));
    stop.signal.throwIfAborted();
  };
  const requireRoom = (bytes: number) => {
    if (used.bytes + bytes <= limits.bytes) return;
    refuse(
      `${sizeOf(limits.bytes)} of decompressed data`,
      'If you trust it, extract it and specify the directory, of which only the required files are read.',
    );
  };
  return {
    signal: stop.signal,
    addFile(size) {
      requireRoom(size);
      if ((used.files += 1) <= limits.files) return;
      refuse(
        `${limits.files} files`,
        'Extract it if it is an archive, then specify the directory of one must-gather.',
      );
    },
    addBytes(bytes) {
      requireRoom(bytes);
      used.bytes += bytes;
    },
    enterArchive(depth, name) {
      used.nesting = Math.max(used.nesting, depth);
      if (depth <= limits.nesting) return;
      refuse(
        `${limits.nesting} nested archives`,
        `Extract the archives around ${name}, then specify that file.`,
      );
    },
    deepest: () => used.nesting,
  };
}
