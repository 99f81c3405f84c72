import { dirname, join } from 'node:path';
import { getClient } from '@temporalio/activity';
import { type ArchivedReport, archivePath } from '../../../domain/run/outcome/archived-report.ts';
import { replaceFile } from '../../../lib/atomic-file.ts';
import { makeDirectory } from '../../../lib/files.ts';
import { readTerminated } from '../../../lib/terminated-run.ts';
import { failure, isFailure, messageOf } from '../../common/failure.ts';
import { heartbeating } from '../../common/heartbeat.ts';
import { openRepository } from './git.ts';

/** Where reports are stored on the worker's host. */
export interface ReportStorage {
  directory: string;
  /** Each report is committed, and pushed if there is a remote. */
  git: boolean;
}

export function createReportActivities(storage: ReportStorage | undefined) {
  return {
    /** Waits for the run to finish, then writes its report on the worker's host. Idempotent. */
    keepReport: ({ cluster, workflow, run }: { cluster: string; workflow: string; run: string }) =>
      heartbeating(async (signal) => {
        if (!storage)
          throw failure(
            'ReportNotKept',
            "this worker's inventory has no `reports`: add it, or restart the worker",
          );
        try {
          const result = await resultOf(workflow, run);
          const files = await saveReport(storage, { cluster, runId: run, ...result }, signal);
          return { directory: storage.directory, files };
        } catch (error) {
          signal.throwIfAborted();
          if (isFailure(error, 'ReportNotKept')) throw error;
          throw failure('ReportNotKept', `could not save the report for ${workflow}: ${messageOf(error)}`);
        }
      }),
  };
}

type RunResult = Pick<ArchivedReport, 'outcome' | 'state' | 'report'>;

/** Waits for the run to finish. The result is fetched here because a report may exceed the activity input limit. */
async function resultOf(workflow: string, run: string): Promise<RunResult> {
  const handle = getClient().workflow.getHandle(workflow, run, { followRuns: false });
  if ((await handle.describe()).status.name === 'TERMINATED')
    return await readTerminated(getClient(), { workflowId: workflow, runId: run });
  const { outcome, state, report } = (await handle.result()) as RunResult;
  return { outcome, state, report };
}

export async function saveReport(
  { directory, git }: ReportStorage,
  kept: ArchivedReport,
  signal: AbortSignal,
): Promise<string[]> {
  if (!git) return writeReport(directory, kept);
  await makeDirectory(directory);
  const repository = await openRepository(directory, signal);
  const { runbook, startedAt } = kept.state;
  const subject = `${kept.cluster}: ${runbook} of ${startedAt.slice(0, 16).replace('T', ' ')} ${kept.outcome.status}`;
  const files = await repository.commit(() => writeReport(directory, kept), subject);
  await repository.push();
  return files;
}

/** Writes the report as Markdown and JSON. Idempotent. Returns the paths relative to `directory`. */
export async function writeReport(directory: string, kept: ArchivedReport): Promise<string[]> {
  const path = archivePath(kept);
  const files = [
    [`${path}.md`, kept.report],
    [`${path}.json`, `${JSON.stringify(kept, undefined, 2)}\n`],
  ] as const;
  await makeDirectory(dirname(join(directory, path)));
  for (const [file, text] of files) await replaceFile(join(directory, file), text, { mode: 0o640 });
  return files.map(([file]) => file);
}
