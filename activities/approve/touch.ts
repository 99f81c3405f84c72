/**
 * Whether a FIDO key was touched for this signature; undefined for other keys. Unlike sshd, `ssh-keygen -Y verify` does
 * not check this, and a key created with `-O no-touch-required` signs for anyone who has the laptop. Call this only for
 * signatures that ssh-keygen has accepted.
 */
export function wasTouched(armored: string): boolean | undefined {
  const base64 = armored
    .split('\n')
    .filter((line) => !line.startsWith('-----'))
    .join('');
  // SSHSIG, version, then: public key, namespace, reserved, hash algorithm, signature (PROTOCOL.sshsig).
  const [, , , , signature] = strings(Buffer.from(base64, 'base64').subarray(6 + 4), 5);
  const [type, , rest] = signature ? strings(signature, 2) : [];
  if (type === undefined || !type.toString('latin1').startsWith('sk-')) return undefined;
  // Flags and a counter follow the two strings (PROTOCOL.u2f); the lowest bit indicates user presence.
  return rest !== undefined && ((rest[0] ?? 0) & 1) === 1;
}

/** The first `count` length-prefixed strings, and the bytes after them. */
function strings(bytes: Buffer, count: number): Buffer[] {
  const found: Buffer[] = [];
  let rest = bytes;
  while (found.length < count && rest.length >= 4) {
    const end = 4 + rest.readUInt32BE(0);
    found.push(rest.subarray(4, end));
    rest = rest.subarray(end);
  }
  return [...found, rest];
}
