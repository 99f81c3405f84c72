import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import { decideEtcdSpace } from './decide.ts';
import { type EtcdSpaceParameters, hasOneMember, specialRisks } from './parameters.ts';
import { spaceRefusals } from './refusals.ts';
import { spaceSteps } from './steps.ts';

/**
 * Frees space in etcd after a NOSPACE alarm, which never clears on its own. Takes a snapshot, compacts, defragments the
 * members one at a time, and disarms the alarm. Deleting objects is left to people.
 */
export const etcdSpace = defineRunbook({
  name: 'EtcdSpace',
  title: 'Free space in etcd',
  purpose:
    'compacts etcd, which removes the history of all objects, and defragments it. It does not delete any objects',
  refusals: spaceRefusals,
  healthyRefusal: 'EtcdHasRoom',
  preflight: [checkApiReachable],
  decide: decideEtcdSpace,
  installation: { needsLocalEtcd: true, yieldsToUpgrade: () => true },
  steps: spaceSteps,
  detailActivity: 'measureEtcdSpace',
  summary: ({ pins: params }) => {
    const members = hasOneMember(params) ? 'its only member' : 'the members one at a time';
    return {
      title: 'etcd was out of space',
      problem: 'The etcd database is full, so nothing in the cluster can be created or changed.',
      plan: `Take a snapshot, compact etcd to remove the history of all objects, defragment ${members}, and disarm the alarm.`,
      done: `Snapshot taken, history compacted, ${whatWasDefragmented(params)} defragmented, alarm disarmed.`,
      impact:
        specialRisks(params).join(' ') ||
        'Each member is unresponsive for a few seconds while it is defragmented; the others keep serving.',
      success: 'Recovered when the API accepts writes and the alarm stays clear.',
      afterwards: 'Find out what filled etcd, or it will fill up again.',
    };
  },
  achieved: ({ cluster }) => ({
    sentence: `etcd in ${cluster} accepts writes again. This run did not delete any objects.`,
  }),
  // Applies to the whole cluster, regardless of the requested node.
  scope: 'cluster',
});

function whatWasDefragmented(params: EtcdSpaceParameters): string {
  if (hasOneMember(params)) return 'database';
  return params.failed ? 'remaining members' : 'every member';
}
