import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { armor, challengeFor, integersOf, wire } from './ssh-signature.ts';

/** Unlike Ed25519, ECDSA is also available on hosts in FIPS mode. */
const TYPE = 'ecdsa-sha2-nistp256';
const CURVE = 'nistp256';
/** Serial number 0, and the type of a user certificate. */
const USER_CERTIFICATE = Buffer.from('000000000000000000000001', 'hex');
const ALWAYS_VALID = Buffer.concat([Buffer.alloc(8), Buffer.alloc(8, 0xff)]);

export interface ThrowawayKey {
  /** `ecdsa-sha2-nistp256 AAAA…` */
  publicKey: string;
  /** With `certifiedAs`, the key also acts as a CA, and signs with its own certificate for that name. */
  sign: (message: string, certifiedAs?: string) => string;
}

/** A key that exists only in memory. It stands in for an approver's key, whose private half the worker never has. */
export function throwawayKey(): ThrowawayKey {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const point = pair.publicKey.export({ type: 'spki', format: 'der' }).subarray(-65);
  const key = wire(TYPE, CURVE, point);
  const signed = (data: Buffer) => wire(TYPE, wire(...integersOf(sign('sha256', data, pair.privateKey))));
  // The fields follow OpenSSH's PROTOCOL.certkeys.
  const certificate = (name: string) => {
    const body = Buffer.concat([
      wire(`${TYPE}-cert-v01@openssh.com`, randomBytes(32), CURVE, point),
      USER_CERTIFICATE,
      wire(name, wire(name)),
      ALWAYS_VALID,
      wire('', '', '', key),
    ]);
    return Buffer.concat([body, wire(signed(body))]);
  };
  return {
    publicKey: `${TYPE} ${key.toString('base64')}`,
    sign: (message, certifiedAs) =>
      armor(certifiedAs === undefined ? key : certificate(certifiedAs), signed(challengeFor(message))),
  };
}
