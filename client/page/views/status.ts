import { labelOf } from '../../../domain/pages/labels.ts';
import { phases } from '../../../domain/pages/run-summary.ts';
import type { OutcomeStatus, RunState } from '../../../domain/run/run.ts';
import { sentenceCase } from '../../../domain/text.ts';
import type { Html } from './html.ts';
import { badge, type Tone } from './layout.ts';

const tones: Partial<Record<OutcomeStatus, Tone>> = {
  healed: 'healthy',
  resolved: 'healthy',
  superseded: 'unknown',
  'dry-run': 'unknown',
};

export function statusOf({ outcome, paused, phase }: RunState): { tone: Tone; text: string } {
  if (outcome)
    return { tone: tones[outcome.status] ?? 'warning', text: sentenceCase(labelOf(outcome.status)) };
  if (phase === 'blocked') return { tone: 'critical', text: 'A step failed' };
  if (paused) return { tone: 'warning', text: 'Paused' };
  if (phase === 'closed') return { tone: 'active', text: 'Finishing' };
  return { tone: phase === 'waiting-for-approval' ? 'warning' : 'active', text: sentenceCase(phases[phase]) };
}

export function statusBadge(state: RunState): Html {
  const { tone, text } = statusOf(state);
  return badge(tone, text);
}
