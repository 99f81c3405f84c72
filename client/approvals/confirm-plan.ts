import type { Risk } from '../../domain/run/plan.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { SHORT_DIGEST } from '../render/view.ts';
import { cancelled } from '../terminal/interruptible.ts';

interface Approval {
  cluster: string;
  /** Undefined if only the digest is known. */
  risk: Risk | undefined;
  digest: string;
  quoted: string | undefined;
  /** The approver's name, if already known. */
  by?: string | undefined;
  /**
   * Shows the cluster name in the prompt. Set this if cpr discovered the name, because the user may not know
   * it.
   */
  showsName?: boolean;
}

/**
 * Confirms that the user means this exact plan, by digest or at a prompt. If a step is irreversible, the user must type
 * the cluster name, because pressing `y` can be a habit.
 */
export async function confirmPlan(context: Context, approval: Approval): Promise<void> {
  if (approval.quoted !== undefined) return requireDigest(approval, approval.quoted);
  const { cluster, digest, risk, by } = approval;
  if (!context.io.interactive) {
    throw failure('ConfirmationNeeded', {
      what: 'Without a terminal, you must identify the plan with --digest.',
      next: `cpr approve ${cluster} --digest ${digest.slice(0, SHORT_DIGEST)}`,
    });
  }
  const as = by === undefined ? '' : ` as ${by}`;
  if (risk === 'reversible') return requireAnswer(context, /^y(es)?$/i, `Approve this plan${as}? [y/N] `);
  const compare =
    risk === undefined ? 'Compare the digest with the digest of the plan that you reviewed.\n' : '';
  const nameHint = approval.showsName ? ` (${cluster})` : '';
  const question = `${compare}To approve${as}, type the cluster name${nameHint}: `;
  await requireAnswer(context, cluster, question);
}

function requireDigest({ cluster, digest }: Approval, quoted: string): void {
  if (!/^[0-9a-f]+$/i.test(quoted) || quoted.length < SHORT_DIGEST) {
    throw failure('BadUsage', {
      what: `Invalid --digest '${quoted}': expected at least ${SHORT_DIGEST} hexadecimal digits of the plan digest.`,
      next: `Run \`cpr status ${cluster}\` to see the plan and its digest.`,
    });
  }
  if (digest.startsWith(quoted.toLowerCase())) return;
  throw failure('DigestDiffers', {
    what: `Digest mismatch: the digest of the pending plan starts with ${digest.slice(0, SHORT_DIGEST)}, not ${quoted}.`,
    where: `the open approval request for ${cluster}`,
    next: `The plan may have changed. Run \`cpr status ${cluster}\` to review the pending plan.`,
  });
}

async function requireAnswer({ io }: Context, expected: string | RegExp, question: string): Promise<void> {
  const answer = (await io.ask(question, io.signal))?.trim() ?? '';
  if (typeof expected === 'string' ? answer === expected : expected.test(answer)) return;
  throw cancelled('Not confirmed. Nothing was sent.', 'The plan is still waiting for approval.');
}
