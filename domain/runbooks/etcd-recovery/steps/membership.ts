import { memberStateText } from '../../../cluster/etcd/assessment/member-state.ts';
import { etcdScripts } from '../../../cluster/etcd/names.ts';
import type { StepTimeouts } from '../../../run/context.ts';
import type { EtcdStep } from '../context.ts';
import { survivorsIn } from '../plan/parameters.ts';
import { needsUpdate } from '../plan/strategy.ts';

/** Covers the change and confirming it with every survivor. */
const changeTimeouts: StepTimeouts = { startToCloseTimeout: '4m' };
/** Fails if no worker picks up the change in time, so that a retry rechecks first. A rollback may wait longer. */
const promptChangeTimeouts: StepTimeouts = { ...changeTimeouts, scheduleToCloseTimeout: '6m' };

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
      'the override is reverted and the health checks that this run paused are resumed; quarantined data stays in quarantine, and you must finish the remaining steps manually',
    );
  },
  advice: memberUnchangedAdvice,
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
