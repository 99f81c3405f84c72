import type { PauseState } from '../approvals/pause.ts';
import { releasePayload } from '../approvals/validate-pause.ts';
import { block, clock, paragraphs, safe } from './markdown.ts';
import { refusedMessages, signerText } from './parts.ts';
import { copyableWord, jsonBlock, menuFor, reloadHint } from './waiting.ts';

/** Renders a pause for "Current details" in the Web UI: who paused recoveries, why, and how to resume them. */
export function renderPausePage(state: PauseState): string {
  const { brake, cluster, phase, released } = state;
  const by = `${safe(brake.by, 80)} (${signerText(brake.proof)})`;
  return paragraphs(
    `## Recoveries of ${safe(cluster, 80)}: ${phases[phase]}`,
    `Paused by ${by} at ${clock(brake.since)} UTC: ${safe(brake.reason, 800)}`,
    released
      ? `Resumed by ${safe(released.by, 80)} at ${clock(released.at)} UTC: ${safe(released.reason, 800)}`
      : howToResume(state),
    refusedMessages(state),
  );
}

const phases: Record<PauseState['phase'], string> = {
  verifying: 'verifying the pause; runs wait in the meantime',
  on: '**paused**',
  released: 'resumed',
};

function howToResume({ cluster, mode }: PauseState): string {
  const here = [
    `To resume, paste this into ${menuFor('release')} and replace each \`<…>\`:`,
    jsonBlock(releasePayload),
    `${reloadHint} Or in a terminal:`,
  ];
  return paragraphs(
    'While recoveries are paused, no run on this cluster starts another change. No run is lost: each waits at its current step and can still be aborted. Terminating or canceling this workflow does not resume recoveries.',
    ...(mode === 'signed' ? ['This cluster requires a signed request to resume:'] : here),
    block(`cpr resume ${copyableWord(cluster)} --reason '…'`),
  );
}
