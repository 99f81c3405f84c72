import { hash } from 'node:crypto';
import { OLDEST_OPENSSH } from '../../domain/approvals/signed-fields.ts';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import { runBounded } from '../connections/bounded-command.ts';
import type { Approvers, ClusterConnection } from '../connections/cluster.ts';
import { readProtectedFile } from '../engine/approve/allowed-signers.ts';
import { type Audit, auditSigners } from '../engine/approve/audit-signers.ts';
import { hostFault, signatureCheckFault } from '../engine/approve/ssh-keygen.ts';
import { keysIn } from '../engine/approve/verify.ts';
import { reportLines } from './approver-lines.ts';
import { sharedResults } from './shared-results.ts';

const audits = sharedResults<Audit>();
const installations = sharedResults<{ fault: string | undefined; banner: string }>();

/** Checks that there are enough approvers, and that each line of the allowed-signers file works. */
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
  signal.throwIfAborted();
  const checks = await Promise.all([checkSignatures(approvers), checkSigners(approvers, policy.votes)]);
  signal.throwIfAborted();
  return checks.flat();
}

/** The first OpenSSH version that supports `valid-before` and `valid-after`. Older ones reject such lines. */
const MIN_VERSION_FOR_DATES = '8.7';

async function checkSignatures({ allowedSigners }: Approvers): Promise<Check> {
  const name = 'signatures';
  const install = `Install OpenSSH ${OLDEST_OPENSSH} or newer on the worker.`;
  const { fault, banner } = await installations(process.env['PATH'] ?? '', async (signal) => ({
    fault: await signatureCheckFault(signal),
    banner: await readSshVersion(signal),
  }));
  if (fault !== undefined) return wrong(name, `Signed approvals cannot be verified: ${fault}`, install);
  const [, version = ''] = /OpenSSH_(\d+\.\d+\w*)/.exec(banner) ?? [];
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
  votes: ClusterConnection['policy']['votes'],
): Promise<Check[]> {
  const signers = await readProtectedFile(allowedSigners);
  if ('unusable' in signers) return [unusable(allowedSigners, signers.unusable)];
  const list = revoked === undefined ? { text: Buffer.alloc(0) } : await readProtectedFile(revoked);
  if ('unusable' in list) return [unusable(revoked, list.unusable)];
  // The contents are the key, so that a corrected file is judged again at once.
  const key = [signers.text, list.text].map((text) => hash('sha256', text)).join();
  try {
    const audit = await audits(key, (signal) =>
      auditSigners(decodeTextFile(signers.text), keysIn(list.text), signal),
    );
    if ('lines' in audit) return reportLines(audit.lines, allowedSigners, votes);
    const remedy = 'List one complete public key per line, or create the file with `ssh-keygen -k`.';
    return [unusable(revoked, audit.revocationFault, remedy)];
  } catch (error) {
    const sentence = `Approvers: ${allowedSigners} could not be checked: ${hostFault(error)}`;
    return [
      wrong('approvers', sentence, 'Make sure that the worker can run ssh-keygen and write temporary files.'),
    ];
  }
}

function unusable(file: string | undefined, why: string, remedy = 'Fix the file on the worker.'): Check {
  return wrong('approvers', `Signed approvals cannot be verified: ${file} ${why}`, remedy);
}
