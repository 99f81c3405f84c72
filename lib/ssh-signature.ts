import { createHash } from 'node:crypto';
import { signatureNamespace } from '../domain/approvals/signed-fields.ts';

/**
 * OpenSSH's encodings of FIDO keys and their signatures (PROTOCOL.sshsig and PROTOCOL.u2f). Nothing here verifies a
 * signature: ssh-keygen does that.
 */

const PASSKEY_TYPE = 'sk-ecdsa-sha2-nistp256@openssh.com';
const WEBAUTHN_TYPE = `webauthn-${PASSKEY_TYPE}`;
const CURVE = 'nistp256';
const MAGIC = Buffer.from('SSHSIG');
const VERSION = Buffer.from([0, 0, 0, 1]);
/** The namespace, a reserved field and the hash algorithm. */
const PARAMETERS = wire(signatureNamespace, '', 'sha512');

/** The public key of an ES256 WebAuthn credential. */
export interface Passkey {
  /** The uncompressed P-256 point. */
  point: Buffer;
  /** The host name that the passkey is bound to. */
  relyingParty: string;
}

/** What a browser returns for `navigator.credentials.get()`. */
export interface Assertion {
  authenticatorData: Buffer;
  clientData: Buffer;
  /** ASN.1 DER. */
  signature: Buffer;
}

/** `sk-ecdsa-sha2-nistp256@openssh.com AAAA…`, as in an allowed-signers file. */
export function publicKeyText(passkey: Passkey): string {
  return `${PASSKEY_TYPE} ${keyBlob(passkey).toString('base64')}`;
}

/** The keys in this line of an allowed-signers file that could be passkeys. */
export function passkeysIn(line: string): Passkey[] {
  const words = line.split(/\s+/);
  return words.flatMap((word, index) => {
    if (words[index - 1] !== PASSKEY_TYPE) return [];
    const [, , point, application] = fields(Buffer.from(word, 'base64'), 4).found;
    return point?.length === 65 && application ? [{ point, relyingParty: application.toString() }] : [];
  });
}

/** The WebAuthn challenge whose assertion is an SSH signature of `message`. */
export function challengeFor(message: string): Buffer {
  return Buffer.concat([MAGIC, PARAMETERS, wire(createHash('sha512').update(message).digest())]);
}

/** OpenSSH does not parse the client data. It compares this prefix byte for byte, with the origin from the signature. */
const CLIENT_DATA_PREFIX = /^\{"type":"webauthn\.get","challenge":"[\w-]*","origin":"([^"]*)"/;

/** The origin as the client wrote it, such as `https:\/\/host`. Undefined if OpenSSH cannot verify this client data. */
export function writtenOrigin(clientData: Buffer): string | undefined {
  return CLIENT_DATA_PREFIX.exec(clientData.toString())?.[1];
}

/** Encodes an assertion as `ssh-keygen -Y sign` would write it. */
export function signatureOf(passkey: Passkey, origin: string, assertion: Assertion): string {
  const { authenticatorData, clientData, signature } = assertion;
  // The authenticator data is the relying party's hash (32 bytes), flags (1), a counter (4) and extensions.
  const signed = Buffer.concat([
    wire(WEBAUTHN_TYPE, wire(...integersOf(signature))),
    authenticatorData.subarray(32, 37),
    wire(origin, clientData, authenticatorData.subarray(37)),
  ]);
  return armor(keyBlob(passkey), signed);
}

/** The text of a signature file, from the encoded public key and the encoded signature. */
export function armor(key: Buffer, signed: Buffer): string {
  const whole = Buffer.concat([MAGIC, VERSION, wire(key), PARAMETERS, wire(signed)]);
  const lines = whole.toString('base64').match(/.{1,70}/g) ?? [];
  return ['-----BEGIN SSH SIGNATURE-----', ...lines, '-----END SSH SIGNATURE-----', ''].join('\n');
}

/** What a FIDO authenticator, and the browser if there was one, reported about a signature. */
export interface FidoDetails {
  userPresent: boolean;
  userVerified: boolean;
  /** The browser's JSON. Absent for a hardware key that OpenSSH used directly. */
  clientData?: string;
}

/** Undefined for other keys. These are only claims until ssh-keygen has accepted the signature. */
export function fidoDetailsOf(armored: string): FidoDetails | undefined {
  // Like ssh-keygen, read up to the first footer, and ignore line breaks.
  const [, base64 = ''] =
    /-----BEGIN SSH SIGNATURE-----\n(.*?)-----END SSH SIGNATURE-----/s.exec(armored) ?? [];
  const body = Buffer.from(base64, 'base64').subarray(MAGIC.length + VERSION.length);
  const [, , , , signature = Buffer.alloc(0)] = fields(body, 5).found;
  const { found, rest } = fields(signature, 2);
  const type = found[0]?.toString('latin1') ?? '';
  if (!/^(webauthn-)?sk-/.test(type)) return undefined;
  const [flags = 0] = rest;
  const reported = { userPresent: (flags & 0x01) !== 0, userVerified: (flags & 0x04) !== 0 };
  if (!type.startsWith('webauthn-')) return reported;
  const [, clientData] = fields(rest.subarray(5), 2).found;
  return { ...reported, clientData: clientData?.toString() ?? '' };
}

function keyBlob({ point, relyingParty }: Passkey): Buffer {
  return wire(PASSKEY_TYPE, CURVE, point, relyingParty);
}

/** The r and s of a DER signature. DER and SSH encode an integer's bytes alike, and P-256 needs no long lengths. */
export function integersOf(der: Buffer): Buffer[] {
  const endOfR = 4 + (der[3] ?? 0);
  return [der.subarray(4, endOfR), der.subarray(endOfR + 2)];
}

/** Each value with its length in front. */
export function wire(...values: (string | Buffer)[]): Buffer {
  return Buffer.concat(
    values.flatMap((value) => {
      const length = Buffer.alloc(4);
      length.writeUInt32BE(Buffer.byteLength(value));
      return [length, Buffer.from(value)];
    }),
  );
}

/** Up to `count` length-prefixed values, and the bytes after them. */
function fields(bytes: Buffer, count: number): { found: Buffer[]; rest: Buffer } {
  const found: Buffer[] = [];
  let rest = bytes;
  while (found.length < count && rest.length >= 4) {
    const end = 4 + rest.readUInt32BE(0);
    found.push(rest.subarray(4, end));
    rest = rest.subarray(end);
  }
  return { found, rest };
}
