import { isCertAuthority, isEntry, partsOf } from './allowed-signers.ts';

/** A line of an allowed-signers file, split only far enough to replace its key. ssh-keygen judges the parts. */
export interface SignerLine {
  /** Starts at 1. */
  number: number;
  text: string;
  /** The exact names, without patterns. */
  names: string[];
  patterns: string[];
  isAuthority: boolean;
  /** Everything before the key: the names and the options. */
  prefix: string;
  options: string;
  /** The type and the base64 text. Empty if the line has no key. */
  key: string;
}

/** Every encoded key starts with the length of its type, whose first three bytes are zero. */
const KEY = /(?<!\S)\S+[ \t]+AAAA\S*/;

export function signerLines(signers: string): SignerLine[] {
  return signers.split('\n').flatMap((text, index) => (isEntry(text) ? [split(text, index + 1)] : []));
}

function split(text: string, number: number): SignerLine {
  const found = KEY.exec(text);
  const prefix = text.slice(0, found?.index);
  const { principals, rest } = partsOf(prefix.trim());
  return {
    number,
    text,
    names: principals.filter((name) => /^[^*?!]+$/.test(name)),
    patterns: principals.filter((name) => /^(?!!).*[*?]/.test(name)),
    isAuthority: isCertAuthority(rest),
    prefix,
    options: rest,
    key: found?.[0] ?? '',
  };
}
