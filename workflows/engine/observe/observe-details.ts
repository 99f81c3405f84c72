import type { ActivityOptions } from '@temporalio/workflow';
import type { DetailedObservationInput } from '../../../activities/contract.ts';
import type { Runbook } from '../../../domain/run/runbook.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';

type ObservationStub = {
  executeWithOptions: (options: ActivityOptions, input: [DetailedObservationInput]) => Promise<unknown>;
};

/** Runs the runbook's detailed observation, if it has one, and returns it as part of the decision input. */
export async function observeDetails(
  { detailActivity, name }: Runbook,
  { cluster, node, hangs }: DetailedObservationInput,
  timeouts: ActivityOptions = {},
): Promise<{ closer?: unknown }> {
  if (detailActivity === undefined) return {};
  // The proxy has a property for every activity name.
  const activities = clusterActivities(cluster).observe as unknown as Record<string, ObservationStub>;
  const input = { cluster, ...(node === undefined ? {} : { node }), ...(hangs && { hangs }) };
  const label = labelled(`Inspect ${node ?? cluster} for ${name}`);
  return { closer: await activities[detailActivity]!.executeWithOptions({ ...label, ...timeouts }, [input]) };
}
