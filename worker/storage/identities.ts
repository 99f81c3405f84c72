import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { decodeTextFile } from '../../domain/text-file.ts';

/** The private keys in an `age-keygen` file. Throws if there are none. */
export function identitiesIn(bytes: Buffer, path: string): string[] {
  const lines = decodeTextFile(bytes)
    .split('\n')
    .map((line) => line.trim());
  const keys = lines.filter((line) => line.startsWith('AGE-SECRET-KEY-'));
  if (keys.length === 0 && lines.some((line) => line.startsWith('AGE-PLUGIN-')))
    throw new Error(
      `${path} needs an age plugin, which cpr cannot run. Use \`cpr snapshots fetch\` and \`age -d\`: see \`cpr explain backups\`.`,
    );
  if (keys.length === 0) throw new Error(`${path} contains no age private key (AGE-SECRET-KEY-1…)`);
  if (!keys.every(isIdentity)) throw new Error(`a private key in ${path} is corrupt`);
  return keys;
}

/** Swallows the library's error, which would include the key. */
function isIdentity(key: string): boolean {
  try {
    new Decrypter().addIdentity(key);
    return true;
  } catch {
    return false;
  }
}

export function recipientsOf(identities: string[]): Promise<string[]> {
  return Promise.all(identities.map(identityToRecipient));
}

/** A new key: the text of a file like that of `age-keygen`, and the public key. */
export async function createIdentity(): Promise<{ text: string; recipient: string }> {
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  return { text: `# public key: ${recipient}\n${identity}\n`, recipient };
}
