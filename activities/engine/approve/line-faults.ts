import { readOnlyNamespace, signatureNamespace } from '../../../domain/approvals/signed-fields.ts';
import { curlyQuote } from '../../../domain/text-file.ts';
import type { SignerLine } from './signer-line.ts';

export interface LineFault {
  /** Completes "Line 3 of the file …". */
  what: string;
  remedy: string;
}

const FORMAT = '`NAME [OPTIONS] KEY-TYPE KEY`';
const RENEW = 'Set a later valid-before date, replace the key, or remove the line.';

export const revokedKey: LineFault = {
  what: 'has a key that `approvers.revoked` lists',
  remedy: 'Replace the key with a new one, or remove the line.',
};

/** The faults that a trial approval cannot find, because it needs a name and replaces the key. */
export function shapeFault(line: SignerLine, isKeyReadable: boolean): LineFault | undefined {
  if (line.key === '')
    return {
      what: 'has no public key',
      remedy: `Write ${FORMAT} on one line. Start a comment with #.`,
    };
  if (/^\s*($|cert-authority[\s,]|(namespaces|valid-before|valid-after)=)/i.test(line.prefix))
    return {
      what: 'has no name before the key',
      remedy: `Start the line with the approver's name: ${FORMAT}.`,
    };
  if (!isKeyReadable)
    return {
      what: 'has a truncated, corrupt or unsupported key',
      remedy: 'Copy the key type and the whole key again, and put a space before the key type.',
    };
  if (line.names.length > 0 || (line.isAuthority && line.patterns.length > 0)) return undefined;
  return {
    what: 'has a pattern instead of a name',
    remedy: "Write the approver's exact name. Patterns work only with cert-authority.",
  };
}

/** Explains ssh-keygen's complaint about a line. */
export function refusalFault({ options }: SignerLine, complaint: string): LineFault {
  if (complaint.includes('has expired'))
    return { what: `has expired (${optionIn(options, 'valid-before')})`, remedy: RENEW };
  if (complaint.includes('not yet valid'))
    return {
      what: `is not valid yet (${optionIn(options, 'valid-after')})`,
      remedy: 'If the key should work now, set an earlier valid-after date.',
    };
  if (curlyQuote.test(options))
    return { what: 'has typographic quotes', remedy: 'Replace them with straight quotes (").' };
  if (complaint.includes('signature namespace'))
    return {
      what: `does not allow approvals (${optionIn(options, 'namespaces')})`,
      remedy: `Use \`namespaces="${signatureNamespace}"\`, or \`namespaces="${readOnlyNamespace}"\` for read-only access.`,
    };
  const remedy = /time/.test(complaint)
    ? 'Write dates as "YYYYMMDD" or "YYYYMMDDHHMM", with valid-after earlier than valid-before.'
    : `Write ${FORMAT}. The options are cert-authority, namespaces="…", valid-after="…" and valid-before="…". Separate names or options with commas, without spaces.`;
  return { what: `is refused by ssh-keygen (${complaint})`, remedy };
}

export function expiryNotice({ options }: SignerLine, days: number): LineFault {
  return { what: `expires within ${days} days (${optionIn(options, 'valid-before')})`, remedy: RENEW };
}

function optionIn(options: string, name: string): string {
  return new RegExp(`${name}="[^"]{0,80}"`, 'i').exec(options)?.[0] ?? name;
}
