import type { Bytes } from './bytes.ts';

/** One file of an archive or a directory, as it is stored. */
export interface ArchivedFile {
  name: string;
  changedMs: number;
  /** The size that the archive declares, or 0 if it does not. */
  size: number;
  /** Read this before requesting the next file, or skip it. Throws at damaged data. */
  content: () => Bytes;
}

/** The data is intact, but another program has to extract it. */
export class UnsupportedFormat extends Error {
  /** The command that extracts it, without the file name. */
  readonly command: string;

  constructor(what: string, command: string) {
    super(what);
    this.command = command;
  }
}

const magicBytes = [
  ['gzip', /^1f8b/],
  ['xz', /^fd377a585a00/],
  // Parallel zstd starts with a skippable frame.
  ['zstd', /^(?:28b52ffd|5.2a4d18)/],
  ['bzip2', /^425a683[1-9]314159265359/],
  ['zip', /^504b(?:0304|0506)/],
  ['7z', /^377abcaf271c/],
  ['rar', /^526172211a07/],
  ['tar', /^.{514}7573746172/],
] as const;

export type Format = (typeof magicBytes)[number][0];

/** How many bytes `formatOf` needs. */
export const magicLength = 262;

/** Detects by content, because files are renamed on their way through tickets and mail. */
export function formatOf(start: Buffer): Format | undefined {
  const hex = start.toString('hex');
  return magicBytes.find(([, magic]) => magic.test(hex))?.[0];
}
