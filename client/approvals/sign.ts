import canonicalize from 'canonicalize';
import { OLDEST_OPENSSH, signatureNamespace, type Statement } from '../../domain/approvals/signed-fields.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { runOpenSsh, withSigningKey } from './signing-key.ts';

/** Signs with the user's own ssh-keygen, so that cpr never reads a private key or passphrase. */
export function sign(context: Context, statement: Statement, key: string | undefined): Promise<string> {
  return withSigningKey(context, key, async (file) => {
    const argv = ['-Y', 'sign', '-n', signatureNamespace, '-f', file];
    const { code, stdout, stderr } = await runOpenSsh(
      context,
      'ssh-keygen',
      argv,
      canonicalize(statement) ?? '',
    );
    if (code === 0 && stdout.startsWith('-----BEGIN SSH SIGNATURE-----')) return stdout;
    throw failure('NotSigned', {
      what: `ssh-keygen failed to sign with ${file}${lastMessage(stderr)}.`,
      next: remedy(stderr),
    });
  });
}

function lastMessage(err: string): string {
  const line = err.split('\n').findLast((each) => each.trim() !== '' && !each.startsWith('Signing data'));
  return line === undefined ? '' : `: ${line.trim().replace(/\.$/, '')}`;
}

function remedy(err: string): string {
  if (/unknown option -- Y|^usage: ssh-keygen/m.test(err))
    return `This ssh-keygen is too old: cpr needs OpenSSH ${OLDEST_OPENSSH} or newer. Sign on another machine with --print --from, and paste the result into the Web UI.`;
  // In a terminal, ssh-keygen has already printed its error.
  if (err === '')
    return `See the ssh-keygen error above. cpr needs OpenSSH ${OLDEST_OPENSSH} or newer. A hardware key must be plugged in and touched. Use --key to select a different key.`;
  if (/passphrase|private key|agent|No such file/i.test(err)) {
    return 'Run the command in a terminal to enter the passphrase, add the key to ssh-agent (`ssh-add`), or select a different key with --key.';
  }
  return 'Try `ssh-keygen -Y sign -n test -f <key> <file>` manually. A hardware key must be plugged in and touched.';
}
