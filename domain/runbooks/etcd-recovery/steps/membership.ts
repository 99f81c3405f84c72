import { memberStateText } from '../../../cluster/etcd/assessment/member-state.ts';
import { etcdScripts } from '../../../cluster/etcd/names.ts';
import { platformOf } from '../../../platform/index.ts';
import type { StepTimeouts } from '../../../run/context.ts';
import { survivorsIn } from '../../../run/etcd/parameters.ts';
import type { EtcdStep } from '../context.ts';
import { needsUpdate } from '../plan/strategy.ts';
import { recoveryOn } from '../platforms.ts';

/** Covers the change and confirming it with every survivor. */
const changeTimeouts: StepTimeouts = { startToCloseTimeout: '4m' };
/** Fails if no worker picks up the change in time, so that a retry rechecks first. A rollback may wait longer. */
const promptChangeTimeouts: StepTimeouts = { ...changeTimeouts, scheduleToCloseTimeout: '6m' };

/** Covers the transfer of a large database. */
const joinTimeouts: StepTimeouts = { startToCloseTimeout: '20m', scheduleToCloseTimeout: '30m' };

export function memberUnchangedAdvice(): string {
  return 'This step has not changed the member unless the error says so. Fix the reported error, then retry: the step first queries every surviving member again. Aborting rolls everything back, as long as the member has not been removed.';
}

export const removeMember: EtcdStep = {
  id: 'remove-member',
  title: ({ target }) => `Remove the old member of ${target}`,
  when: ({ fault, pins: { strategy } }) => strategy === 'replace' && fault.member !== undefined,
  text: ({ pins }) => {
    const { target, executor, clusterId } = pins;
    const { id = '', peerUrls = [] } = target.member ?? {};
    return {
      sentence: `Remove the old member ${id} of ${target.node} through ${executor.node}`,
      changes: {
        what: `member ${id} of cluster ${clusterId}, peer URL ${peerUrls.join(', ')}`,
        from: `listed by ${survivorsIn(pins, ', ')}, unreachable from all of them`,
        to: 'removed; its ID is never reused',
      },
      risk: 'irreversible',
      pointOfNoReturn: true,
      proof: `${survivorsIn(pins, ' and ')} no longer list the member`,
    };
  },
  script: etcdScripts.changeMember,
  run: async (context) => {
    await context.recheck();
    const { cluster, pins } = context.plan;
    return await context.pastPointOfNoReturn(
      () => context.activities.removeMember({ cluster, pins }, promptChangeTimeouts),
      recoveryOn(pins).abortMeans,
    );
  },
  advice: memberUnchangedAdvice,
};

export const addMember: EtcdStep = {
  id: 'add-member',
  title: ({ target }) => `Add a new member on ${target}`,
  when: ({ pins }) => recoveryOn(pins).joinStep === addMember.id,
  text: ({ pins, pins: { target, executor, clusterId } }) => ({
    sentence: `Add a new member on ${target.node} as a learner through ${executor.node}, start it, and promote it once it has caught up`,
    changes: [
      {
        what: `member at ${target.newPeerUrl} of cluster ${clusterId}`,
        from: 'absent',
        to: 'a learner, then a voter',
      },
      {
        what: `${platformOf(pins).layout.etcdManifest} on ${target.node}`,
        from: 'removed',
        to: 'in place, with the current members in --initial-cluster and --initial-cluster-state=existing',
      },
      {
        what: `the API server and the kubelet on ${target.node}`,
        from: 'without etcd',
        to: 'restarted',
      },
    ],
    risk: 'irreversible',
    ...(target.member ? {} : { pointOfNoReturn: true }),
    proof: `${executor.node} lists the member as a voter`,
  }),
  script: etcdScripts.join,
  alsoRuns: [etcdScripts.addLearner],
  run: (context) => {
    const { cluster, pins } = context.plan;
    return context.pastPointOfNoReturn(
      () => context.activities.addMember({ cluster, pins }, joinTimeouts),
      recoveryOn(pins).abortMeans,
    );
  },
  advice: ({ target }) =>
    `The other members keep quorum, because a learner does not vote. Check that ${target} is up and why etcd does not start there (\`cpr diagnose\` shows its last error), then retry.`,
};

export const updateMember: EtcdStep = {
  id: 'update-member',
  title: "Update the member's peer URL",
  when: ({ fault, pins: { strategy } }) => strategy === 'in-place' && needsUpdate(fault),
  text: ({ pins }) => {
    const { target, executor, clusterId } = pins;
    const { id = '', peerUrls = [] } = target.member ?? {};
    return {
      sentence: `Update the member's peer URL (member ${id}) through ${executor.node}`,
      changes: {
        what: `peer URL of member ${id} of cluster ${clusterId}`,
        from: peerUrls.join(', '),
        to: target.newPeerUrl ?? '',
      },
      undo: `set the peer URL back to ${peerUrls.join(', ')}`,
      proof: `${survivorsIn(pins, ' and ')} list the member with the new peer URL`,
    };
  },
  script: etcdScripts.changeMember,
  run: async (context) => {
    await context.recheck();
    const { cluster, pins } = context.plan;
    const to = [pins.target.newPeerUrl ?? ''];
    return await context.activities.updateMember({ cluster, pins, to }, promptChangeTimeouts);
  },
  /** A member that has recovered at its new address must keep it. */
  rollback: async (context) => {
    const { cluster, pins } = context.plan;
    const { node, member } = pins.target;
    const state = await context.targetState();
    if (state === 'healthy') {
      const sentence = `The member on ${node} is healthy at its new address, so the address is kept.`;
      return { changed: false, kept: true, sentence };
    }
    if (state !== 'bad')
      throw context.fail(
        `the peer URL was not changed because of the member's state on ${node}: ${memberStateText[state]}`,
      );
    return await context.activities.updateMember(
      { cluster, pins, to: member?.peerUrls ?? [] },
      changeTimeouts,
    );
  },
  advice: memberUnchangedAdvice,
};
