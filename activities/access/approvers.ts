import { OLDEST_OPENSSH } from '../../domain/approvals/signed-fields.ts';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import { runBounded } from '../connections/bounded-command.ts';
import type { Approvers, ClusterConnection } from '../connections/cluster.ts';
import { namesIn, readProtectedFile } from '../engine/approve/allowed-signers.ts';
import { signatureCheckFault } from '../engine/approve/ssh-keygen.ts';

/** Checks that there are enough approvers. */
export async function checkApprovers(
  { policy, approvers }: Pick<ClusterConnection, 'policy' | 'approvers'>,
  signal: AbortSignal,
): Promise<Check[]> {
  if (policy.approvals === 'none')
    return [
      warning(
        'approvers',
        'Approvals: none in the inventory, so cpr observes and plans but changes nothing',
        'Add `approvals: signed` and `approvers` to the cluster, and restart the worker (`cpr explain configuration`).',
      ),
    ];
  if (policy.approvals === 'open' || !approvers)
    return [good('approvers', 'Approvals: open, so every approval that reaches Temporal counts')];
  return Promise.all([checkSignatures(approvers, signal), checkSigners(approvers, policy.votes)]);
}

/** The first OpenSSH version that supports `valid-before` and `valid-after`. Older ones reject such lines. */
const MIN_VERSION_FOR_DATES = '8.7';

async function checkSignatures({ allowedSigners }: Approvers, signal: AbortSignal): Promise<Check> {
  const name = 'signatures';
  const install = `Install OpenSSH ${OLDEST_OPENSSH} or newer on the worker.`;
  const fault = await signatureCheckFault(signal);
  if (fault !== undefined) return wrong(name, `Signed approvals cannot be verified: ${fault}`, install);
  const [, version = ''] = /OpenSSH_(\d+\.\d+\w*)/.exec(await readSshVersion(signal)) ?? [];
  const read = await readProtectedFile(allowedSigners);
  const hasDates = 'text' in read && /\bvalid-(before|after)=/.test(decodeTextFile(read.text));
  const isBefore = (other: string) =>
    version !== '' && version.localeCompare(other, 'en', { numeric: true }) < 0;
  if (hasDates && isBefore(MIN_VERSION_FOR_DATES))
    return wrong(
      name,
      `Signatures: OpenSSH ${version} on the worker does not support the validity dates in ${allowedSigners}`,
      `Install OpenSSH ${MIN_VERSION_FOR_DATES} or newer on the worker, or remove valid-before and valid-after.`,
    );
  if (isBefore(OLDEST_OPENSSH))
    return warning(name, `Signatures: OpenSSH ${version} on the worker cannot verify passkeys`, install);
  return good(name, `Signatures: verified with OpenSSH ${version}`.trimEnd());
}

/** `ssh-keygen` cannot print its version, so ask `ssh`. Some systems package the two separately. */
async function readSshVersion(signal: AbortSignal): Promise<string> {
  const limits = { timeoutMs: 5000, stdoutBytes: 1000, signal };
  return runBounded(['ssh', '-V'], '', limits).then(
    ({ stderr }) => stderr,
    () => '',
  );
}

async function checkSigners(
  { allowedSigners, revoked }: Approvers,
  requiredApprovals: ClusterConnection['policy']['votes'],
): Promise<Check> {
  const name = 'approvers';
  const unusable = (file: string, why: string) =>
    wrong(name, `Signed approvals cannot be verified: ${file} ${why}`, 'Fix the file on the worker.');
  const read = await readProtectedFile(allowedSigners);
  if ('unusable' in read) return unusable(allowedSigners, read.unusable);
  if (revoked !== undefined) {
    const list = await readProtectedFile(revoked);
    if ('unusable' in list) return unusable(revoked, list.unusable);
  }
  const names = namesIn(decodeTextFile(read.text));
  // A CA can issue certificates to any number of people.
  if (names === 'any') return good(name, 'Approvers: anyone with a certificate from your CA');
  const people = `${names.length} ${names.length === 1 ? 'person' : 'people'}`;
  const needed = { quorumRestore: 2, ...requiredApprovals };
  const first = (['reversible', 'irreversible', 'breakGlass', 'quorumRestore'] as const).find(
    (kind) => needed[kind] > names.length,
  );
  if (first === undefined) return good(name, `Approvers: ${people}`);
  const remedy = `Add people to ${allowedSigners}, or lower \`policy.votes.${first}\`.`;
  const what = `Approvers: ${people}, but \`policy.votes.${first}\` requires ${needed[first]}`;
  // These two are rarely needed, so this is only a warning.
  return first === 'breakGlass' || first === 'quorumRestore'
    ? warning(name, what, remedy)
    : wrong(name, what, remedy);
}
