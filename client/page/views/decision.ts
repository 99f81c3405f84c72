import { type ApprovalRequest, effectiveResponses } from '../../../domain/approvals/approval.ts';
import { sameName } from '../../../domain/approvals/input.ts';
import { type BlockedStep, isAbortable, type RunState } from '../../../domain/run/run.ts';
import { sentenceCase } from '../../../domain/text.ts';
import { SHORT_DIGEST } from '../../render/view.ts';
import type { Choice } from '../choices.ts';
import { type Content, type Html, html } from './html.ts';
import { formError, withCode } from './layout.ts';
import { signInForm } from './passkeys.ts';

/**
 * The user who is viewing the page. Without a sign-in, which is possible only on loopback, `name` is only a
 * suggestion.
 */
export interface Decider {
  name: string;
  isSignedIn: boolean;
  /** False for read-only access. */
  mayDecide: boolean;
}

/**
 * The form for the decision that the run is waiting for. It contains nothing that changes with time, because
 * the script would then replace it while someone is typing. The script uses `data-request` to detect that the
 * run is waiting for a different decision.
 */
export function decisionForm(state: RunState, decider: Decider): Content {
  const { outcome, blocked, gate, phase } = state;
  if (outcome) return undefined;
  if (!decider.mayDecide)
    return html`<p id="read-only" class="card unknown">
      Signed in as ${decider.name}, with read-only access. An approver must decide.
    </p>`;
  if (blocked) return decisionSection(state, decider, blocked.nonce, resolveFields(state, blocked));
  if (gate && phase === 'waiting-for-approval')
    return decisionSection(state, decider, gate.nonce, approvalFields(state, gate, decider));
  if ((phase !== 'acting' && phase !== 'verifying') || !isAbortable(state)) return undefined;
  const fields = html`<p>${abortEffect(state)}</p>
    ${reasonField()}${formError}${button('stop', 'Abort the recovery', 'danger')}`;
  return html`<details id="stop">
    <summary id="stop-summary">Abort the recovery</summary>
    ${form(state, decider, state.nonce, fields)}
  </details>`;
}

function decisionSection(state: RunState, decider: Decider, nonce: string, fields: Html): Html {
  return html`<section id="decision" class="panel" data-request="${nonce}" aria-label="Your decision">
    ${form(state, decider, nonce, fields)}
  </section>`;
}

function form({ approvals }: RunState, { name, isSignedIn }: Decider, nonce: string, fields: Html): Html {
  if (approvals === 'signed' && !isSignedIn) return signInForm();
  const nameField = html`<label for="by">Your name</label>
    <input id="by" name="by" value="${name}" required maxlength="200" autocapitalize="none" />`;
  // Pressing Enter in a field activates the first button. That button is disabled, so that a decision always
  // requires an explicit click.
  return html`<form data-action="decide">
    <button hidden disabled></button>
    <input type="hidden" name="nonce" value="${nonce}" />
    ${!isSignedIn && nameField}${fields} ${isSignedIn && html`<p class="quiet">Signed in as ${name}.</p>`}
  </form>`;
}

function approvalFields(
  { cluster }: RunState,
  request: ApprovalRequest,
  { name, isSignedIn }: Decider,
): Html {
  const approvers = effectiveResponses(request).filter(({ decision }) => decision === 'approve');
  if (isSignedIn && approvers.some(({ by }) => sameName(by, name)))
    return html`<p>You have approved this plan. Someone else must approve it too.</p>
      ${reasonField()}${formError}
      <div class="row">${button('withdraw', 'Withdraw')}${button('reject', 'Reject', 'danger')}</div>`;
  const confirmation = html`<label for="cluster">To approve, type <code>${cluster}</code></label>
    <input
      id="cluster"
      name="cluster"
      autocomplete="off"
      autocapitalize="none"
      autocorrect="off"
      spellcheck="false"
    />`;
  return html`${request.risk !== 'reversible' && confirmation}${reasonField('Reason (required to reject)')}${formError}
    <div class="row">${button('approve', 'Approve', 'primary')}${button('reject', 'Reject', 'danger')}</div>
    <p class="quiet">
      An approval applies only to this plan, <code>${request.digest.slice(0, SHORT_DIGEST)}</code>.
    </p>`;
}

function resolveFields(state: RunState, { choices, skipMeans }: BlockedStep): Html {
  const effects = {
    retry: 'Runs the failed step again.',
    skip: skipMeans ? `Skips this step: ${skipMeans.replace(/\.$/, '')}.` : 'Skips this step.',
    abort: abortEffect(state),
  };
  const kinds = { retry: 'primary', skip: '', abort: 'danger' };
  const blocks = choices.map(
    (choice) =>
      html`<div class="choice" role="group" aria-labelledby="effect-${choice}">
        ${button(choice, sentenceCase(choice), kinds[choice])}
        <p id="effect-${choice}">${withCode(effects[choice])}</p>
      </div>`,
  );
  return html`${reasonField()}${formError}${blocks}`;
}

function abortEffect({ pastPointOfNoReturn: past }: RunState): string {
  return past?.abortMeans
    ? `Stops here, which means that ${past.abortMeans}.`
    : 'Rolls back the reversible changes and stops.';
}

function reasonField(label = 'Reason (required)'): Html {
  return html`<label for="reason">${label}</label>
    <input id="reason" name="reason" maxlength="1000" autocomplete="off" />`;
}

function button(choice: Choice, text: string, kind = ''): Html {
  return html`<button id="choice-${choice}" name="choice" value="${choice}" class="${kind}">${text}</button>`;
}
