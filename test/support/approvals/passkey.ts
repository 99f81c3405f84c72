import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { isoCBOR } from '@simplewebauthn/server/helpers';
import canonicalize from 'canonicalize';
import { coseKey, type SentAssertion, sshSignature } from '../../../client/page/passkeys/webauthn.ts';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import { challengeFor, publicKeyText } from '../../../lib/ssh-signature.ts';

/** What the browser and the authenticator report. By default, a verified user on the passkey's own page. */
export interface Circumstances {
  origin?: string;
  /** 0x01: the user was present. 0x04: the user was verified. */
  flags?: number;
  crossOrigin?: boolean;
  /** How the client writes its data. */
  serialize?: (clientData: Record<string, unknown>) => string;
}

export interface SoftwarePasskey {
  /** `sk-ecdsa-sha2-nistp256@openssh.com AAAA…` */
  publicKey: string;
  /** What the browser returned when it created the passkey. */
  attestation: string;
  /** Answers a base64url challenge as a browser does. */
  assert: (challenge: string, circumstances?: Circumstances) => SentAssertion;
  sign: (statement: Statement, circumstances?: Circumstances) => string;
}

/** For cases that a real browser refuses to produce. `test/temporal/page/` uses Chromium's authenticator. */
export function softwarePasskey(page: string): SoftwarePasskey {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const point = pair.publicKey.export({ type: 'spki', format: 'der' }).subarray(-65);
  const passkey = { point, relyingParty: new URL(page).hostname };
  const id = randomBytes(16).toString('base64url');
  const assert: SoftwarePasskey['assert'] = (challenge, circumstances = {}) => {
    const { origin = page, flags = 0x05, crossOrigin = false, serialize = JSON.stringify } = circumstances;
    const clientData = Buffer.from(serialize({ type: 'webauthn.get', challenge, origin, crossOrigin }));
    const authenticatorData = Buffer.concat([sha256(passkey.relyingParty), Buffer.from([flags, 0, 0, 0, 0])]);
    const signature = sign('sha256', Buffer.concat([authenticatorData, sha256(clientData)]), pair.privateKey);
    return {
      id,
      authenticatorData: authenticatorData.toString('base64url'),
      clientDataJSON: clientData.toString('base64url'),
      signature: signature.toString('base64url'),
    };
  };
  // After the flags come a counter, the authenticator's model, and the length of the ID.
  const header = Buffer.from([0x45, ...Buffer.alloc(4 + 16), 0, 16]);
  const created = [sha256(passkey.relyingParty), header, Buffer.from(id, 'base64url'), coseKey(passkey)];
  const attestation = isoCBOR.encode(new Map([['authData', Uint8Array.from(Buffer.concat(created))]]));
  return {
    publicKey: publicKeyText(passkey),
    attestation: Buffer.from(attestation).toString('base64url'),
    assert,
    sign: (statement, circumstances = {}) => {
      const challenge = challengeFor(canonicalize(statement) ?? '').toString('base64url');
      return sshSignature(passkey, assert(challenge, circumstances), new URL(circumstances.origin ?? page));
    },
  };
}

function sha256(value: string | Buffer): Buffer {
  return createHash('sha256').update(value).digest();
}
