import { CancellationScope, proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import type { SignatureRefusal, VerificationRefusal } from '../../../domain/approvals/refusals.ts';
import {
  type Attempts,
  type MessageKind,
  spendAttempt,
} from '../../../domain/approvals/signature-attempts.ts';
import type { VerifiedSigner } from '../../../domain/approvals/signed-fields.ts';
import { sentStatement } from '../../../domain/approvals/statement-checks.ts';
import { excerpt } from '../../../domain/text.ts';
import { clusterQueue } from '../../messages.ts';
import { labelled } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';

export type Verified =
  | { proof: VerifiedSigner }
  | { refused: SignatureRefusal | VerificationRefusal; sentence: string };

/** Signature verification state of one workflow. */
export interface Verifications {
  attempts: Attempts;
  /** The most recent invalid signatures, which are not verified again. */
  forged: string[];
}

export function noVerifications(): Verifications {
  return { attempts: { budgets: {} }, forged: [] };
}

const maxCachedInvalid = 20;

/** Verifies the signature on the cluster's worker. Never throws, because a throwing handler can fail the run. */
export async function verifySignature(
  { state, verifications }: { state: { cluster: string }; verifications: Verifications },
  kind: MessageKind,
  fields: Record<string, unknown>,
): Promise<Verified> {
  const { cluster } = state;
  const { attempts, forged } = verifications;
  const sent = sentStatement(fields);
  const names = Object.keys(sent.statement).sort();
  const text = JSON.stringify([names.map((name) => [name, sent.statement[name]]), sent.signature]);
  if (forged.includes(text))
    return {
      refused: 'BadSignature',
      sentence: 'This signature was already checked and does not match these fields.',
    };
  const tooMany = spendAttempt(attempts, kind, Date.now());
  if (tooMany !== undefined) return { refused: 'TooManyAttempts', sentence: tooMany };
  try {
    const label = labelled(`Verify the signature of ${excerpt(fields.by)} (${kind})`);
    // A cancel request must not interrupt the verification of someone else's message.
    const verdict = await CancellationScope.nonCancellable(() =>
      approvalActivities(cluster).verifyStatement.executeWithOptions(label, [{ cluster, ...sent }]),
    );
    if (verdict.valid) return { proof: verdict.proof };
    if (verdict.refused === 'BadSignature') forged.push(text);
    if (forged.length > maxCachedInvalid) forged.shift();
    return { refused: verdict.refused, sentence: verdict.sentence };
  } catch (error) {
    const { message } = describeFailure(error);
    return {
      refused: 'NotVerified',
      sentence: `Could not verify the signature. Send the request again. ${message}`,
    };
  }
}

function approvalActivities(cluster: string) {
  return proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    startToCloseTimeout: '10s',
    scheduleToCloseTimeout: '30s',
    heartbeatTimeout: '5s',
    retry: { initialInterval: '500ms', maximumInterval: '2s', maximumAttempts: 3 },
  });
}
