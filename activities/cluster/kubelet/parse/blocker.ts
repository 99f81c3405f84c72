import type { BlockingUnit } from '../../../../domain/cluster/kubelet/evidence.ts';
import { ifDefined } from '../../../../domain/if-defined.ts';
import { redact } from '../../../common/redact.ts';
import type { Values } from '../../../connections/node/script-values.ts';
import { exitErrorIn } from '../../logs/exit-error.ts';
import { linesOfRun, parseJournal } from '../../logs/journal.ts';

const states = ['waiting', 'failed', 'masked', 'not-found'] as const;

/** Parses the results of `lib/unit-dependencies.sh`. */
export function parseBlocker(values: Values): { blocker?: BlockingUnit } {
  if (values['blocker'] === undefined) return {};
  const [blocks = '', name = '', written] = values['blocker'].split(' ').map((word) => redact(word, 200));
  const state = states.find((one) => one === written);
  if (!state) throw new Error(`blocker: '${written}' is not a known state`);
  const journal = parseJournal(values['blocker.journal'] ?? '');
  const exit = journal.findLastIndex(
    ({ from, text }) => from === 'systemd' && text.includes('process exited'),
  );
  const lines = linesOfRun(state === 'failed' && exit !== -1 ? journal.slice(0, exit) : journal);
  // A unit that keeps retrying may log its failures at any level.
  const error = exitErrorIn(lines) ?? (lines.at(-1) && redact(lines.at(-1)!, 600));
  return { blocker: { blocks, name, state, ...ifDefined({ error }) } };
}
