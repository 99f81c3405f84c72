import { testTurnedOff } from '../../../domain/backups/record.ts';
import { asSentence } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { wrapKeepingCode } from '../../render/text.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printResult } from '../../terminal/output.ts';
import { showProgress } from '../../terminal/show-progress.ts';
import { requireRealCluster } from './find-copies.ts';
import { renderBackup } from './render.ts';

export async function createBackup(context: Context, cluster: string): Promise<ExitCode> {
  if (await context.inventory()) await requireRealCluster(context, cluster);
  const gateway = await connectFor(context, cluster);
  const { io, pollMs } = context;
  const result = await showProgress(context, `backing up ${cluster}`, (onProgress) =>
    gateway.backUp(cluster, { signal: io.signal, pollMs, onProgress }),
  );
  if (result.status === 'skipped') {
    const text = `No backup was taken. ${asSentence(result.reason)} See \`cpr status ${cluster}\`.`;
    await printResult(context, { data: result, text: () => wrapKeepingCode(text) });
    return exitCodes.refused;
  }
  await printResult(context, { data: result, text: () => renderBackup(result, viewOf(context)) });
  const { test } = result.record.backup!;
  return test.result === 'passed' || test.reason === testTurnedOff ? exitCodes.done : exitCodes.findings;
}
