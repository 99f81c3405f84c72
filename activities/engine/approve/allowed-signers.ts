import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { readOnlyNamespace, signatureNamespace } from '../../../domain/approvals/signed-fields.ts';

/** `unusable` completes a sentence that starts with the file name. */
export type FileText = { text: Buffer } | { unusable: string };

const MAX_BYTES = 1024 * 1024;

/**
 * Reread for each approval, so that a removed key stops counting. A file that others can write is rejected, because
 * anyone on the host could add themselves as an approver.
 */
export async function readProtectedFile(path: string): Promise<FileText> {
  try {
    // Without O_NONBLOCK, opening a FIFO would hang.
    await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const { mode, size } = await file.stat();
    if ((mode & constants.S_IFMT) === constants.S_IFDIR) return { unusable: 'is a directory' };
    if ((mode & constants.S_IFMT) !== constants.S_IFREG) return { unusable: 'is not a regular file' };
    if (mode & 0o002) return { unusable: 'is world-writable: run `chmod go-w` on it' };
    if (mode & 0o020) return { unusable: 'is group-writable: run `chmod go-w` on it' };
    if (size > MAX_BYTES) return { unusable: `is larger than ${MAX_BYTES / 1024} KiB` };
    return { text: await file.readFile() };
  } catch (error) {
    return { unusable: `cannot be read: ${readFault(error)}` };
  }
}

function readFault(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT') return 'no such file';
  if (code === 'EACCES') return 'permission denied for the worker';
  if (code === 'EISDIR') return 'it is a directory';
  return typeof code === 'string' ? code : 'unknown error';
}

export function hasEntries(signers: string): boolean {
  return signers.split('\n').some((line) => isEntry(line));
}

/** The approvers listed by exact name, or `any` if the file has a CA, whose certificates carry the names. */
export function namesIn(signers: string): string[] | 'any' {
  const lines = signers
    .split('\n')
    .filter((line) => isEntry(line) && allowsApprovals(line))
    .map((line) => partsOf(line.trim()));
  if (lines.some(({ rest }) => isCertAuthority(rest))) return 'any';
  const names = lines.flatMap(({ principals }) => principals).filter((name) => !/[*?!]/.test(name));
  return [...new Set(names)];
}

/**
 * Keeps only the lines that can authenticate this name: those that list it exactly, and CAs, whose certificates list
 * it. A pattern such as `*@example.com` maps one key to many names, so it authenticates none. Other lines are blanked
 * to preserve line numbers.
 */
export function linesForPrincipal(signers: string, name: string): string {
  return signers
    .split('\n')
    .map((line) => (isEntry(line) && canAuthenticate(line.trim(), name) ? line : ''))
    .join('\n');
}

/** Captures what precedes the value of `namespaces`, and the value. Only a line's second field holds options. */
const NAMESPACES = /^(\s*(?:"[^"]*"|\S+)\s+(?:(?:[^\s"]|"[^"]*")*,)?namespaces=")([^"]*)(?=")/i;

function namespacesOf(line: string): string[] {
  return (NAMESPACES.exec(line)?.[2] ?? '*').split(',');
}

/** Follows PATTERNS in ssh_config(5). This only sorts lines: ssh-keygen decides whether a signature counts. */
function allowsApprovals(line: string): boolean {
  const matching = namespacesOf(line).filter((pattern) => {
    const literal = pattern.replace(/^!/, '').replaceAll(/[^\w*?]/g, '\\$&');
    return new RegExp(`^${literal.replaceAll('*', '.*').replaceAll('?', '.')}$`).test(signatureNamespace);
  });
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}

export function isReadOnly(line: string): boolean {
  return namespacesOf(line).includes(readOnlyNamespace) && !allowsApprovals(line);
}

/**
 * Returns the allowed-signers line against which a sign-in is verified. The challenge is created before the user is
 * known, so read-only users also sign it in the namespace for approvals. The line's other options still apply.
 */
export function lineForSignIn(line: string): string {
  return isReadOnly(line) ? line.replace(NAMESPACES, `$1${signatureNamespace}`) : line;
}

export function isEntry(line: string): boolean {
  const text = line.trim();
  return text !== '' && !text.startsWith('#');
}

function canAuthenticate(line: string, name: string): boolean {
  const { principals, rest } = partsOf(line);
  return isCertAuthority(rest) || principals.includes(name);
}

export function partsOf(line: string): { principals: string[]; rest: string } {
  const [, quoted, bare, rest = ''] = /^(?:"([^"]*)"|(\S+))\s*(.*)$/.exec(line) ?? [];
  return { principals: (quoted ?? bare ?? '').split(','), rest };
}

/** Options precede the key type. */
export function isCertAuthority(rest: string): boolean {
  return !/^(sk-)?(ssh|ecdsa)-/.test(rest) && /^\S*\bcert-authority\b/i.test(rest);
}
