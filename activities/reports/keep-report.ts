import { getClient } from '@temporalio/activity';
import type { ArchivedReport } from '../../domain/run/archived-report.ts';
import type { Outcome, RunState } from '../../domain/run/run.ts';
import { makeDirectory } from '../../lib/files.ts';
import type { ReportActivities } from '../contract.ts';
import { failure, isFailure, messageOf } from '../failure.ts';
import { heartbeating } from '../heartbeat.ts';
import { openRepository } from './git.ts';
import { writeReport } from './write-report.ts';

/** Where reports are stored on the worker's host. */
export interface ReportStorage {
  directory: string;
  /** Each report is committed, and pushed if there is a remote. */
  git: boolean;
}

export function createReportActivities(storage: ReportStorage | undefined): ReportActivities {
  return {
    keepReport: ({ cluster, workflow, run }) =>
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

/** Waits for the run to finish. The result is fetched here because a report may exceed the activity input limit. */
async function resultOf(
  workflow: string,
  run: string,
): Promise<Pick<ArchivedReport, 'outcome' | 'state' | 'report'>> {
  const handle = getClient().workflow.getHandle(workflow, run, { followRuns: false });
  const { outcome, state, report } = (await handle.result()) as {
    outcome: Outcome;
    state: RunState;
    report: string;
  };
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
  let files: string[] = [];
  const { runbook, startedAt } = kept.state;
  await repository.commit(
    async () => (files = await writeReport(directory, kept)),
    `${kept.cluster}: ${runbook} of ${startedAt.slice(0, 16).replace('T', ' ')} ${kept.outcome.status}`,
  );
  await repository.push();
  return files;
}
