import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderRefusal } from '../../../client/render/run/run.ts';
import { plain } from '../../../client/render/text.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { acting, ended } from '../support/states.ts';

const view = { wide: false, style: plain };

/** A run that was refused before it had a plan. */
function refusal(nextStep = 'Restore kube-controller-manager, then run `cpr recover lab` again.'): RunState {
  const sentence = 'No kube-controller-manager holds the leader Lease, so certificates cannot be signed.';
  return { ...ended('refused', { reason: 'SignerDown', sentence, handOver: nextStep }), steps: [] };
}

test('a refusal shows the reason, the next step and the explain command', () => {
  assert.equal(
    renderRefusal(refusal(), view),
    `Refused: no kube-controller-manager holds the leader Lease, so certificates
cannot be signed.

Next       Restore kube-controller-manager, then run \`cpr recover lab\` again.
             cpr explain SignerDown
Evidence     cpr status lab -o wide`,
  );
});

test('a documentation reference in the current or an older format is not shown twice', () => {
  for (const pointer of ['See `cpr explain SignerDown`.', 'See docs/refusals.md#signerdown.']) {
    const page = renderRefusal(refusal(`Bring it back. ${pointer}`), view);
    assert.match(page, /Next {7}Bring it back\.\n {13}cpr explain SignerDown\n/);
  }
});

test('a leading name keeps its capitalization', () => {
  const state = refusal();
  for (const [sentence, expected] of [
    ['MachineHealthChecks could not be read.', 'MachineHealthChecks'],
    ['master-1 is not a master.', 'master-1'],
    ['A CSR is pending.', 'a CSR'],
  ]) {
    state.outcome!.sentence = sentence!;
    assert.ok(renderRefusal(state, view).startsWith(`Refused: ${expected} `));
  }
});

test('a run that was refused after its first step is shown as stopped, not refused', () => {
  for (const started of [{ steps: acting().steps }, { actedBefore: true as const }])
    assert.match(renderRefusal({ ...refusal(), ...started }, view), /^Stopped: /);
});

test('-o wide shows all evidence with its source', () => {
  assert.match(
    renderRefusal(refusal(), { ...view, wide: true }),
    /- the node is Ready \[GET nodes\/master-1\]/,
  );
});
