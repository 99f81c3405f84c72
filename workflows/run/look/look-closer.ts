import type { ActivityOptions } from '@temporalio/workflow';
import type { CloserLookInput } from '../../../activities/contract.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { Runbook } from '../../../domain/run/runbook.ts';
import { handsOn, labelled } from '../../temporal/activities.ts';

type Look = { executeWithOptions: (options: ActivityOptions, input: [CloserLookInput]) => Promise<unknown> };

/** Runs the runbook's detailed observation, if it has one, and returns it as part of the decision input. */
export async function lookCloser(
  { closerLook, name }: Runbook,
  { cluster, node }: Pick<RecoveryRequest, 'cluster' | 'node'>,
  takes: ActivityOptions = {},
): Promise<{ closer?: unknown }> {
  if (closerLook === undefined) return {};
  // The proxy has a property for every activity name.
  const looks = handsOn(cluster).observe as unknown as Record<string, Look>;
  const input = { cluster, ...(node === undefined ? {} : { node }) };
  const label = labelled(`Inspect ${node ?? cluster} for ${name}`);
  return { closer: await looks[closerLook]!.executeWithOptions({ ...label, ...takes }, [input]) };
}
