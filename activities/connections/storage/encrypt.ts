import { createCipheriv, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';
import { Encrypter } from 'age-encryption';

const CHUNK_BYTES = 64 * 1024;
const NONCE_BYTES = 16;
const TAG_BYTES = 16;

/** Both methods return the next parts of the encrypted file. */
export interface Encryption {
  update(plain: Uint8Array): Uint8Array[];
  final(): Uint8Array[];
}

/**
 * Encrypts a stream in the age format (https://c2sp.org/age). The library writes the header. The payload uses Node's
 * ChaCha20-Poly1305, which is seven times as fast as the library's and so keeps up with SSH.
 */
export async function startEncryption(...recipients: string[]): Promise<Encryption> {
  const { header, key } = await createHeader(recipients);
  let output = [header];
  const chunk = Buffer.alloc(CHUNK_BYTES);
  let [filled, counter] = [0, 0];

  function seal(isLast: boolean): void {
    const nonce = Buffer.alloc(12);
    nonce.writeUIntBE(counter++, 5, 6);
    nonce[11] = Number(isLast);
    const cipher = createCipheriv('chacha20-poly1305', key, nonce, { authTagLength: TAG_BYTES });
    output.push(cipher.update(chunk.subarray(0, filled)));
    cipher.final();
    output.push(cipher.getAuthTag());
    filled = 0;
  }
  function flush(): Uint8Array[] {
    const parts = output;
    output = [];
    return parts;
  }
  return {
    update(plain) {
      for (let at = 0; at < plain.length;) {
        // A full chunk is sealed only when more follows, because the last chunk is marked.
        if (filled === CHUNK_BYTES) seal(false);
        const part = plain.subarray(at, at + CHUNK_BYTES - filled);
        chunk.set(part, filled);
        filled += part.length;
        at += part.length;
      }
      return flush();
    },
    final() {
      seal(true);
      return flush();
    },
  };
}

/** An empty file consists of the header, the payload's nonce, and the tag of one empty chunk, which is dropped. */
async function createHeader(recipients: string[]): Promise<{ header: Uint8Array; key: KeyObject }> {
  let fileKey: Uint8Array | undefined;
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  // A recipient without a stanza is not in the header, but is given the file key.
  encrypter.addRecipient({
    wrapFileKey(key) {
      fileKey = key.slice();
      return [];
    },
  });
  const header = (await encrypter.encrypt(new Uint8Array())).subarray(0, -TAG_BYTES);
  if (!fileKey) throw new Error('age did not provide a file key');
  const key = hkdfSync('sha256', fileKey, header.subarray(-NONCE_BYTES), 'payload', 32);
  return { header, key: createSecretKey(new Uint8Array(key)) };
}
