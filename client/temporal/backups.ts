import { type BackupResult, backupScheduleId } from '../../domain/backups/backup.ts';
import { sleep, untilAborted } from '../../lib/wait.ts';
import { runbookQueue } from '../../workflows/messages.ts';
import type { EtcdBackup } from '../../workflows/services/etcd-backup.ts';
import { failure, isFailure } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { cancelled } from '../terminal/interruptible.ts';
import type { Session } from './connection/connect.ts';
import { translated } from './connection/errors.ts';
import { waitingIn } from './waiting.ts';

export async function backUp(
  { client, place }: Session,
  ...[cluster, { signal, pollMs, onProgress }]: Parameters<Gateway['backUp']>
): Promise<BackupResult> {
  const workflowId = `${backupScheduleId(cluster)}/on-demand`;
  const follow = async () => {
    const handle = await client.workflow.start<typeof EtcdBackup>('EtcdBackup', {
      workflowId,
      taskQueue: runbookQueue,
      args: [{ cluster }],
      workflowIdConflictPolicy: 'USE_EXISTING',
      staticSummary: `Back up etcd of ${cluster}`,
    });
    const ended = new AbortController();
    const watch = async () => {
      for (;;) {
        await sleep(pollMs, ended.signal);
        const [status] = await handle.describe().then(
          (described) => waitingIn(client, described),
          () => [],
        );
        if (status !== undefined && !ended.signal.aborted) onProgress(status);
      }
    };
    watch().catch(() => {});
    return await untilAborted(handle.result(), signal).finally(() => ended.abort());
  };
  const result = await translated({ place, cluster, doing: `back up ${cluster}` }, follow).catch(
    (error: unknown) => {
      if (!isFailure(error, 'RunFailed')) throw error;
      const advice = ['PreconditionFailed', 'WrongPlatform'].includes(error.text.reason ?? '')
        ? 'This error is not temporary: `cpr explain backups` lists the requirements and limits.'
        : 'Fix the reported error and try again.';
      throw failure('BackupFailed', {
        what: `The backup of ${cluster} failed: ${error.message}`,
        where: workflowId,
        reason: error.text.reason,
        next: `No stored backup was changed. ${advice} \`cpr doctor ${cluster}\` checks the masters and the storage.`,
      });
    },
  );
  if (result) return result;
  throw cancelled(
    'Stopped waiting.',
    `The backup continues. Run \`cpr snapshots list ${cluster}\` to see it.`,
  );
}
