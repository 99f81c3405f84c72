import { snapshotDirectory } from '../cluster/etcd/names.ts';
import { planSteps } from '../run/step.ts';
import type { EtcdSpacePlan } from './pins.ts';
import type { SpaceCase } from './stage.ts';
import { spaceSteps } from './steps/index.ts';

export function planEtcdSpace(found: SpaceCase): EtcdSpacePlan {
  const { cluster, pins } = found;
  const { executor, runId, members } = pins;
  return {
    runbook: 'EtcdSpace',
    cluster,
    target: cluster,
    because:
      'The database of etcd has reached its quota, so etcd refuses every write. That never ends by itself: what would shrink it has to write first.',
    steps: planSteps(spaceSteps, found, cluster),
    proof: [
      'no member lists an alarm',
      'the database of every member is below its quota',
      'etcd commits writes',
      `the same hash of the data on all ${members.length} members`,
    ],
    residualRisk: [
      'Until the alarm is disarmed, nothing in the cluster can be created or changed.',
      `The snapshot in ${snapshotDirectory(runId)} on ${executor.node} holds every Secret of the cluster and stays there until a person deletes it.`,
      'Up to OpenShift 4.19, the liveness probe restarts a member whose defragmentation takes more than 150 s, as several GiB on a slow disk can. The step then blocks instead of trying again.',
      'Whoever watches objects from an old revision has to list them anew, as after any compaction.',
      'What has filled etcd is not stopped by this run: find out, or it fills again.',
    ],
    pins,
  };
}
