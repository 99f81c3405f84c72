import { decodeTextFile } from '../../../domain/text-file.ts';
import { type Passkey, passkeysIn } from '../../../lib/ssh-signature.ts';
import type { Approvers } from '../../connections/cluster.ts';
import {
  isReadOnly,
  lineForSignIn,
  linesForPrincipal,
  namesIn,
  readProtectedFile,
} from './allowed-signers.ts';
import { verify, withSignatureFiles } from './ssh-keygen.ts';
import { keysIn } from './verify.ts';

/** A line of an allowed-signers file that assigns a passkey to a name. */
export interface ListedPasskey {
  passkey: Passkey;
  name: string;
  /** For verifying a sign-in, never a decision. */
  line: string;
  mayDecide: boolean;
}

export interface PasskeyList {
  passkeys: ListedPasskey[];
  revoked?: string | Buffer;
}

/** The passkeys of one host name. As for an approval, an unusable file or revocation list admits nobody. */
export async function readPasskeys(
  approvers: Approvers,
  relyingParty: string,
): Promise<PasskeyList | { unusable: string }> {
  const signers = await readProtectedFile(approvers.allowedSigners);
  if ('unusable' in signers) return { unusable: `${approvers.allowedSigners} ${signers.unusable}` };
  const passkeys = decodeTextFile(signers.text)
    .split('\n')
    .flatMap((line) => listedIn(line))
    .filter(({ passkey }) => passkey.relyingParty === relyingParty);
  if (approvers.revoked === undefined) return { passkeys };
  const revoked = await readProtectedFile(approvers.revoked);
  if ('unusable' in revoked) return { unusable: `${approvers.revoked} ${revoked.unusable}` };
  return { passkeys, revoked: keysIn(revoked.text) };
}

function listedIn(written: string): ListedPasskey[] {
  const line = lineForSignIn(written);
  const [passkey] = passkeysIn(line);
  const names = passkey ? namesIn(line) : [];
  const [name] = names === 'any' ? [] : names;
  return passkey && name !== undefined ? [{ passkey, name, line, mayDecide: !isReadOnly(written) }] : [];
}

/** Whether ssh-keygen accepts the signature under this line now, considering its options and the revocation list. */
export function isAccepted(
  { name, line }: Pick<ListedPasskey, 'name' | 'line'>,
  revoked: PasskeyList['revoked'],
  { text, signature }: { text: string; signature: string },
): Promise<boolean> {
  const texts = { all: line, proving: `${linesForPrincipal(line, name)}\n`, signature };
  return withSignatureFiles({ ...texts, ...(revoked && { revoked }) }, async (files) => {
    const { yes } = await verify({ text, files, signal: new AbortController().signal }, name);
    return yes;
  });
}
