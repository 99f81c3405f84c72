import { snapshotDirectory } from '../../domain/cluster/etcd/names.ts';
import type { QuorumActs } from '../../domain/etcd-quorum-restore/acts.ts';
import { timeText } from '../../domain/etcd-quorum-restore/facts.ts';
import { listOf } from '../../domain/text.ts';
import { linesOf, type Values } from '../connections/node/script-values.ts';
import { redact } from '../redact.ts';
import { answering, type Hands, runOn } from './hands.ts';

const SHOWN = 50;

export async function noteLoss(hands: Hands): ReturnType<QuorumActs['noteLoss']> {
  const { pins, signal } = hands;
  const since = pins.restore?.source.until ?? '';
  const nodes = answering(pins);
  const said = await Promise.all(
    nodes.map((node) => runOn(hands, node, ['note-loss.sh', since], 1).catch((): Values => ({}))),
  );
  signal.throwIfAborted();
  const changes = lastChanges(said.flatMap((values) => linesOf(values['changes'] ?? '')));
  const untold = [...pins.silent, ...nodes.filter((_, at) => said[at]?.['whole'] !== 'yes')];
  const rotated = nodes.flatMap((node, at) => {
    const from = Date.parse(said[at]?.['logsFrom'] ?? '');
    return from > Date.parse(since) ? [`on ${node} at ${timeText(new Date(from).toISOString())}`] : [];
  });
  const sentences = [
    `Objects changed since ${timeText(since)}, according to audit logs and kubelets: ${changes.length || 'none'}.`,
    rotated.length > 0 && `The list is incomplete: the audit logs start ${listOf(rotated)}.`,
    changes.length > 0 && 'Changes from the first ten seconds may be preserved.',
    changes.length > SHOWN &&
      `The full list is in ${snapshotDirectory(pins.runId)}/changes.txt on the masters.`,
    untold.length > 0 && `${listOf(untold)} could not report all changes.`,
  ];
  return { changed: true, sentence: sentences.filter(Boolean).join(' '), changes: changes.slice(0, SHOWN) };
}

/** The last change to each object, newest first. Users' changes come first, because controllers redo their own. */
function lastChanges(lines: string[]): string[] {
  const all = lines.toSorted().map((line) => {
    const [at = '', verb = '', object = '', by = ''] = line.split('\t');
    return { at, verb, object, by, isAutomatic: /^(system:(?!admin$)|its kubelet)/.test(by) };
  });
  return [...new Map(all.map((change) => [change.object, change])).values()]
    .toSorted(
      (one, other) => Number(one.isAutomatic) - Number(other.isAutomatic) || other.at.localeCompare(one.at),
    )
    .map(({ at, verb, object, by }) => redact(`${object}: ${verb} by ${by}, ${timeText(at)}`));
}
