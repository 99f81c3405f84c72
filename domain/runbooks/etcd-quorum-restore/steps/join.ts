import type { Admission } from '../../../../activities/runbooks/etcd-quorum-restore/context.ts';
import { etcdScripts, overrideKey } from '../../../cluster/etcd/names.ts';
import type { ActivityResult } from '../../../run/activities.ts';
import { listOf } from '../../../text.ts';
import { approvedInput, type QuorumContext, type QuorumStep, withRetries } from '../context.ts';
import { stuckMessages } from '../facts.ts';
import { joining, peerUrlOf } from '../plan/parameters.ts';
import { restoreOn } from '../platforms.ts';
import { abortMeans } from './start.ts';

/** Each round takes a minute. A learner with an 8 GB database needs several. */
const maxRounds = 25;
/** Counted from the operator's first activity. */
const roundsBeforeRevision = 8;

export const join: QuorumStep = {
  id: 'join',
  title: ({ pins }) => `Add ${listOf(joining(pins))} to the new cluster`,
  when: ({ pins }) => joining(pins).length > 0 && restoreOn(pins).joinStep === join.id,
  text: ({ pins }) => ({
    sentence: `Add ${listOf(joining(pins))} to the new cluster through the operator${joining(pins).length > 1 ? ', one at a time' : ''}`,
    changes: [
      ...joining(pins).map((node) => ({
        what: `etcd on ${node}`,
        from: 'no manifest, no data',
        to: 'a learner, promoted as soon as it has caught up',
      })),
      {
        what: `${overrideKey} and forceRedeploymentReason of etcds/cluster`,
        from: 'current values',
        to: 'set only if a master needs a new revision; the override is temporary and lasts until that revision exists',
      },
    ],
    undo: 'not needed: the members stay, and a watchdog reverts the override',
    proof: `${pins.first} lists each of them as a voter`,
  }),
  script: 'release-etcd.sh',
  alsoRuns: ['promote-learner.sh', 'wake-control-plane.sh'],
  run: joinAll,
  advice: ({ pins: { first } }) =>
    `etcd is serving on ${first}. The operator adds a master only if its kubelet can reach the API and its Machine has the right address. Run \`cpr diagnose\` to see what is missing, then retry. To continue manually, copy etcd-pod.yaml from the quarantine directory to /etc/kubernetes/manifests, one master at a time.`,
};

export const addMembers: QuorumStep = {
  id: 'add-members',
  title: ({ pins }) => `Add ${listOf(joining(pins))} to the new cluster`,
  when: ({ pins }) => joining(pins).length > 0 && restoreOn(pins).joinStep === addMembers.id,
  text: ({ pins }) => ({
    sentence: `Add ${listOf(joining(pins))} to the new cluster, each as a learner that is promoted once it has caught up`,
    changes: joining(pins).map((node) => ({
      what: `etcd on ${node}`,
      from: 'no manifest, no data',
      to: `a voter at ${peerUrlOf(pins, node)}. Its manifest joins the existing cluster, and its API server is restarted`,
    })),
    undo: 'not needed: the members stay',
    proof: `${pins.first} lists each of them as a voter`,
  }),
  script: etcdScripts.join,
  alsoRuns: [etcdScripts.addLearner, 'promote-learner.sh'],
  run: async (context) => {
    const nodes = joining(context.plan.pins);
    for (const node of nodes) {
      await context.pastPointOfNoReturn(
        () =>
          context.activities.admitNext(
            { ...approvedInput(context), nodes: [node] },
            { ...withRetries(20), note: node },
          ),
        abortMeans,
      );
      context.log(`${node} is a voter`);
    }
    return { changed: true, sentence: `etcd has a voter on ${listOf(nodes)} again.` };
  },
  advice: ({ pins }) =>
    `etcd is serving on ${pins.first}. Check etcd on the joining master with \`crictl logs\`, and its connection to ${peerUrlOf(pins, pins.first)}. Its etcd must not be of an older minor version. Then retry. Do not put a quarantined manifest back: without data, it can start a second cluster.`,
};

async function joinAll(context: QuorumContext): Promise<ActivityResult> {
  const nodes = joining(context.plan.pins);
  const admit = () => context.activities.admitNext({ ...approvedInput(context), nodes }, withRetries(5));
  let inactiveRounds = 0;
  for (let rounds = 1; ; rounds++) {
    // An abort takes effect between rounds.
    const { waiting, turn, operatorInactive } = await context.pastPointOfNoReturn(admit, abortMeans);
    if (!turn || waiting.length === 0)
      return { changed: true, sentence: `etcd has a voter on ${listOf(nodes)} again.` };
    if (turn.state === 'joined') {
      context.log(`${turn.node} is a voter; next is ${listOf(waiting)}`);
      rounds = 0;
    } else if (operatorInactive) {
      if (++inactiveRounds >= maxRounds)
        throw context.fail(
          'the etcd operator has not acquired its leader lease: check its pod in openshift-etcd-operator',
          'NotYetHealthy',
        );
      rounds = 0;
    } else if (rounds >= maxRounds)
      throw context.fail(`${stuckMessages[turn.state]} ${turn.node}`, 'NotYetHealthy');
    else if (!context.memory.askedForRevision && needsRevision(turn, rounds)) {
      context.log(`${turn.node} needs a new revision from the operator`);
      await context.bringRevision();
      context.memory.askedForRevision = true;
    }
  }
}

/** A revision restarts every member, which is an outage with fewer than three, so the old manifest is tried first. */
function needsRevision({ state }: NonNullable<Admission['turn']>, rounds: number): boolean {
  return state === 'no-manifest' || (state === 'not-added' && rounds >= roundsBeforeRevision);
}
