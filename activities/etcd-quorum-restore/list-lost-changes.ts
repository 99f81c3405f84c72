import { snapshotDirectory } from '../../domain/cluster/etcd/names.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { listOf, timeText } from '../../domain/text.ts';
import { redact } from '../common/redact.ts';
import { linesOf, type Values } from '../connections/node/script-values.ts';
import { reachableMasters, type RestoreContext, runOn } from './context.ts';

const MAX_SHOWN = 50;

/** Lists the changes that will be lost, from audit logs and kubelets. Names masters without a list; does not fail. */
export async function noteLoss(context: RestoreContext): Promise<ActivityResult & { changes: string[] }> {
  const { pins: params, signal } = context;
  const since = params.restore?.source.until ?? '';
  const nodes = reachableMasters(params);
  const outputs = await Promise.all(
    nodes.map((node) => runOn(context, node, ['note-loss.sh', since], 1).catch((): Values => ({}))),
  );
  signal.throwIfAborted();
  const changes = lastChanges(outputs.flatMap((values) => linesOf(values['changes'] ?? '')));
  const incomplete = [...params.silent, ...nodes.filter((_, at) => outputs[at]?.['whole'] !== 'yes')];
  const rotated = nodes.flatMap((node, at) => {
    const from = Date.parse(outputs[at]?.['logsFrom'] ?? '');
    return from > Date.parse(since) ? [`on ${node} at ${timeText(new Date(from).toISOString())}`] : [];
  });
  const sentences = [
    `Objects changed since ${timeText(since)}, according to audit logs and kubelets: ${changes.length || 'none'}.`,
    rotated.length > 0 && `The list is incomplete: the audit logs start ${listOf(rotated)}.`,
    changes.length > 0 && 'Changes from the first ten seconds may be preserved.',
    changes.length > MAX_SHOWN &&
      `The full list is in ${snapshotDirectory(params.runId)}/changes.txt on the masters.`,
    incomplete.length > 0 && `${listOf(incomplete)} could not report all changes.`,
  ];
  return {
    changed: true,
    sentence: sentences.filter(Boolean).join(' '),
    changes: changes.slice(0, MAX_SHOWN),
  };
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
