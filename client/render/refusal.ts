import { mayHaveMadeChanges } from '../../domain/run/run-effects.ts';
import type { RunState } from '../../domain/run/run.ts';
import { labeled } from './labeled.ts';
import { PAGE_WIDTH, wrap } from './text.ts';
import type { View } from './view.ts';

/** Why a recovery was refused or stopped, and what to do instead; with `wide`, also the evidence. */
export function renderRefusal(state: RunState, { wide, style }: Pick<View, 'wide' | 'style'>): string {
  const { cluster, outcome } = state;
  if (!outcome) return '';
  const { reason, sentence, handOver = '', evidence } = outcome;
  const explained = reason === undefined ? [] : [`cpr explain ${reason}`];
  const why = wrap(`${mayHaveMadeChanges(state) ? 'Stopped' : 'Refused'}: ${afterColon(sentence)}`);
  const found = wide
    ? ['', ...evidence.map(({ fact, source }) => wrap(`${fact} [${source}]`, '    ', PAGE_WIDTH, '  - '))]
    : [labeled('Evidence', '', style, [`cpr status ${cluster} -o wide`])];
  return [why, '', labeled('Next', withoutReference(handOver), style, explained), ...found].join('\n');
}

/** Lowercases the first letter, unless the first word is a name. */
function afterColon(sentence: string): string {
  return sentence.replace(/^[A-Z][a-z]*(?![\w-])/, (word) => word.toLowerCase());
}

/** Strips the documentation reference, which is shown separately. Runs from older versions reference a file. */
function withoutReference(advice: string): string {
  return advice.replace(/ See (`cpr explain \w+`|docs\/refusals\.md#\w+)\.$/, '');
}
