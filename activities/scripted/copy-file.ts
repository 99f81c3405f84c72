import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import { fileCopier, type PlannedAction } from '../../domain/run/scripted/plan.ts';
import { requireValue } from '../connections/node/script-values.ts';
import type { NodeTransport } from '../connections/node/transport.ts';

type CopyInput = Omit<RunRef, 'cluster'> &
  NonNullable<PlannedAction['copy']> & {
    mode: 'run' | 'rollback';
  };

/** The content is read and written within one activity, and is in no result, so Temporal never sees it. */
export async function copyFile(
  transport: Pick<NodeTransport, 'run'>,
  { node, from, file, mode, runId, scripts }: CopyInput,
  signal: AbortSignal,
): Promise<ActivityResult> {
  const run = (on: string, operation: 'read' | 'write' | 'remove', input = '') =>
    transport.run({
      node: on,
      runId,
      script: fileCopier,
      approved: scripts,
      args: [on, operation, file],
      input,
      signal,
    });
  if (mode === 'rollback') {
    await run(node, 'remove');
    return { changed: true, sentence: `Deleted the copy of ${file} on ${node}` };
  }
  await run(node, 'write', requireValue(await run(from, 'read'), 'content'));
  return { changed: true, sentence: `Copied ${file} from ${from} to ${node}` };
}
