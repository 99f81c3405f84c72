const MiB = 1024 * 1024;

/** Limits on a must-gather as a whole. Beyond them it is refused. */
export interface Limits {
  /** Decompressed bytes. */
  bytes: number;
  files: number;
  /** Archives inside one another, including the outermost. */
  nesting: number;
}

export const defaultLimits: Limits = { bytes: 32 * 1024 * MiB, files: 500_000, nesting: 3 };

/** A file that is read as a whole, such as etcdctl output. A larger one is skipped. */
export const maxFileBytes = 16 * MiB;
/** One object, or one item of a list. etcd stores at most 1.5 MiB per object. A larger one is skipped. */
export const maxObjectBytes = 4 * MiB;
/** Bounds memory use. Only a flood of pods or certificate signing requests comes near it. */
export const maxObjectsPerKind = 25_000;

/** The path cannot be read as exactly one must-gather. */
export function mustGatherError(what: string, next: string): Error {
  return Object.assign(new Error(what), { name: 'MustGatherError', next });
}
