import type { PauseRequest, ResumeRequest } from '../../domain/approvals/pause.ts';
import type { Statement, Subject } from '../../domain/approvals/signed-fields.ts';
import { statementOf } from '../../domain/approvals/statement.ts';
import { pauseWorkflowId } from '../../workflows/messages.ts';
import type { Context } from '../context.ts';
import type { Gateway } from '../gateway.ts';
import { claimedName } from '../user-name.ts';
import type { PauseCommandOptions } from './options.ts';
import { signerName } from './signing-key.ts';
import { issuedNow, SHORT_EXPIRY_MS, showAndSign } from './statement.ts';

/** Signs the request if a key was specified, or if the local inventory requires signatures for this cluster. */
export async function pauseRequest(
  context: Context,
  cluster: string,
  options: PauseCommandOptions,
): Promise<PauseRequest> {
  const inventory = await context.inventory();
  const signed = options.key !== undefined || inventory?.allowedSigners?.has(cluster) === true;
  if (!signed) return { cluster, by: claimedName(context, options.by), reason: options.reason };
  const workflow = pauseWorkflowId(cluster);
  const nonce = crypto.randomUUID();
  const subject: Subject = { kind: 'pause', cluster, workflow, firstRun: '', plan: '', nonce };
  return (await signedRequest(context, subject, options)) as Statement & PauseRequest;
}

/** Signs the request if the pause workflow requires it. */
export async function resumeRequest(
  context: Context,
  gateway: Gateway,
  cluster: string,
  options: PauseCommandOptions,
): Promise<ResumeRequest> {
  const { mode, workflow, firstRun, nonce } = await gateway.pauses.state(cluster);
  if (mode !== 'signed') return { by: claimedName(context, options.by), reason: options.reason };
  const subject: Subject = { kind: 'resume', cluster, workflow, firstRun, plan: '', nonce };
  return (await signedRequest(context, subject, options)) as Statement & ResumeRequest;
}

async function signedRequest(
  context: Context,
  subject: Subject,
  { by, key, reason }: PauseCommandOptions,
): Promise<Statement> {
  const name = await signerName(context, { cluster: subject.cluster, by, key });
  const issuance = issuedNow(context, name, reason, SHORT_EXPIRY_MS);
  return showAndSign(context, statementOf(subject, {}, issuance), key);
}
