import { randomBytes } from 'node:crypto';
import { verifyAuthenticationResponse } from '@simplewebauthn/server';
import {
  convertCOSEtoPKCS,
  cose,
  decodeAttestationObject,
  decodeCredentialPublicKey,
  isoCBOR,
  parseAuthenticatorData,
} from '@simplewebauthn/server/helpers';
import { z } from 'zod';
import { challengeFor, type Passkey, signatureOf, writtenOrigin } from '../../../lib/ssh-signature.ts';
import { Refusal } from '../refusal.ts';

/** The options and results of the browser's WebAuthn calls. Binary values travel as base64url. */

export const bytes = z.base64url().max(4096);

export const assertionSchema = z.strictObject({
  id: bytes.min(1),
  authenticatorData: bytes,
  clientDataJSON: bytes,
  signature: bytes,
});

export type SentAssertion = z.infer<typeof assertionSchema>;

const TIMEOUT_MS = 120_000;

/** Asks for an SSH signature of `message`. Without `credentialId`, the user chooses the passkey. */
export function requestOptions(origin: URL, message: string, credentialId?: string) {
  return {
    challenge: challengeFor(message).toString('base64url'),
    rpId: origin.hostname,
    allowCredentials: credentialId === undefined ? [] : [{ type: 'public-key', id: credentialId }],
    userVerification: 'required',
    timeout: TIMEOUT_MS,
  };
}

export function creationOptions(origin: URL, name: string) {
  return {
    challenge: randomBytes(32).toString('base64url'),
    rp: { id: origin.hostname, name: 'control-plane-recovery' },
    // With a fixed ID, enrolling again would overwrite a working passkey.
    user: { id: randomBytes(16).toString('base64url'), name, displayName: name },
    // OpenSSH verifies WebAuthn signatures only for this algorithm.
    pubKeyCredParams: [{ type: 'public-key', alg: cose.COSEALG.ES256 }],
    authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
    timeout: TIMEOUT_MS,
  };
}

/** The key of a new credential. Its attestation is not verified: enrolling grants nothing. */
export function passkeyIn(attestation: string, origin: URL): (Passkey & { id: string }) | undefined {
  try {
    const data = decodeAttestationObject(Buffer.from(attestation, 'base64url')).get('authData');
    const { credentialPublicKey: key, credentialID, flags } = parseAuthenticatorData(data);
    if (!key || !credentialID || !flags.uv) return undefined;
    if (decodeCredentialPublicKey(key).get(cose.COSEKEYS.alg) !== cose.COSEALG.ES256) return undefined;
    const id = Buffer.from(credentialID).toString('base64url');
    return { id, point: Buffer.from(convertCOSEtoPKCS(key)), relyingParty: origin.hostname };
  } catch {
    return undefined;
  }
}

/** Whether this passkey signed `message` on this origin, and verified its user. */
export function isSignedBy(
  passkey: Passkey,
  { id, ...response }: SentAssertion,
  message: string,
  origin: URL,
): Promise<boolean> {
  return verifyAuthenticationResponse({
    response: { id, rawId: id, type: 'public-key', response, clientExtensionResults: {} },
    expectedChallenge: challengeFor(message).toString('base64url'),
    expectedOrigin: origin.origin,
    expectedRPID: origin.hostname,
    requireUserVerification: true,
    // Synced passkeys have no counter. Each challenge is accepted once instead.
    credential: { id, publicKey: coseKey(passkey), counter: 0 },
  }).then(
    ({ verified }) => verified,
    () => false,
  );
}

/** Returns the client's own spelling of the origin. Throws if OpenSSH cannot verify what this client signs. */
export function requireCompatible({ clientDataJSON }: SentAssertion, page: URL): string {
  const written = writtenOrigin(Buffer.from(clientDataJSON, 'base64url'));
  if (written !== undefined) return written;
  throw new Refusal(
    400,
    `This browser or passkey manager is not compatible: OpenSSH cannot verify its nonstandard WebAuthn client data. Update it, or create a passkey with another at ${page.origin}/enroll.`,
  );
}

export function sshSignature(passkey: Passkey, sent: SentAssertion, origin: URL): string {
  return signatureOf(passkey, requireCompatible(sent, origin), {
    authenticatorData: Buffer.from(sent.authenticatorData, 'base64url'),
    clientData: Buffer.from(sent.clientDataJSON, 'base64url'),
    signature: Buffer.from(sent.signature, 'base64url'),
  });
}

export function coseKey({ point }: Passkey): Uint8Array<ArrayBuffer> {
  const { kty, alg, crv, x, y } = cose.COSEKEYS;
  return isoCBOR.encode(
    new Map<number, number | Uint8Array>([
      [kty, cose.COSEKTY.EC2],
      [alg, cose.COSEALG.ES256],
      [crv, cose.COSECRV.P256],
      [x, Uint8Array.from(point.subarray(1, 33))],
      [y, Uint8Array.from(point.subarray(33))],
    ]),
  );
}
