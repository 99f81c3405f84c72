import { throwawayKey } from '../../../lib/ssh-throwaway-key.ts';
import { lineForSignIn, linesForPrincipal } from './allowed-signers.ts';
import type { SignerLine } from './signer-line.ts';
import { verify, withSignatureFiles } from './ssh-keygen.ts';

export interface Trial {
  line: Pick<SignerLine, 'prefix' | 'isAuthority'>;
  name: string;
  revoked?: string | Buffer;
  at?: Date;
}

/** Resolves to ssh-keygen's complaint, or to undefined if it accepts the trial. */
export type TryApproval = (trial: Trial) => Promise<string | undefined>;

const MESSAGE = 'cpr doctor';

/**
 * Tests lines by verifying a real signature, as an approval does, after replacing the line's key with a throwaway key.
 * A read-only line is tested as a sign-in. Equal trials run once.
 */
export function trialApprovals(signal: AbortSignal): TryApproval {
  const key = throwawayKey();
  const results = new Map<string, Promise<string | undefined>>();

  function run({ line, name, revoked, at }: Trial): Promise<string | undefined> {
    const entry = lineForSignIn(`${line.prefix}${key.publicKey}\n`);
    const signature = key.sign(MESSAGE, line.isAuthority ? name : undefined);
    const texts = {
      all: '',
      proving: linesForPrincipal(entry, name),
      signature,
      ...(revoked && { revoked }),
    };
    return withSignatureFiles(texts, async (files) => {
      const result = await verify({ text: MESSAGE, files, signal }, name, at);
      return result.yes ? undefined : complaintIn(result.why, files.proving);
    });
  }

  return (trial) => {
    if (trial.revoked) return run(trial);
    const id = JSON.stringify([trial.line.prefix, trial.name, trial.at]);
    const result = results.get(id) ?? run(trial);
    results.set(id, result);
    return result;
  };
}

function complaintIn(stderr: string, path: string): string {
  const start = `${path}:1: `;
  const complaint = stderr.split('\n').find((each) => each.startsWith(start));
  return complaint?.slice(start.length).trim() ?? 'it does not match its own name';
}
