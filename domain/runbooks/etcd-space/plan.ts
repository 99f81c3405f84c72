import { snapshotDirectory } from '../../cluster/etcd/names.ts';
import { platformOf } from '../../platform/index.ts';
import { planSteps } from '../../run/step.ts';
import {
  type EtcdSpacePlan,
  hasOneMember,
  singleNodeDowntime,
  type SpaceActivityInput,
} from './parameters.ts';
import { spaceSteps } from './steps/index.ts';

export function planEtcdSpace(input: SpaceActivityInput): EtcdSpacePlan {
  const { cluster, pins } = input;
  const { executor, runId, members } = pins;
  return {
    runbook: 'EtcdSpace',
    cluster,
    target: cluster,
    because:
      'The etcd database has reached its quota, so etcd rejects every write. This never resolves on its own, because shrinking the database requires a write first.',
    steps: planSteps(spaceSteps, input, cluster),
    proof: [
      'no member reports an alarm',
      'every member’s database is below its quota',
      'etcd commits writes',
      hasOneMember(pins)
        ? 'the member can read all of its data'
        : `all ${members.length} members have the same data hash`,
    ],
    residualRisk: [
      'Until the alarm is disarmed, nothing in the cluster can be created or changed.',
      ...(hasOneMember(pins) ? [singleNodeDowntime] : []),
      `The snapshot in ${snapshotDirectory(runId)} on ${executor.node} contains every Secret in the cluster and remains until you delete it.`,
      `${platformOf(pins).advice.defragmentationRisk}, as several GiB on a slow disk can. The step then blocks instead of retrying.`,
      'Clients that watch from an old revision must relist, as after any compaction.',
      'This run does not stop whatever filled etcd. Find the cause, or etcd will fill up again.',
    ],
    pins,
  };
}
