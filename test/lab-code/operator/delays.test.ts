import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDebouncer, type Operator } from '../../../lab/operator/context.ts';
import { installerWaitSeconds } from '../../../lab/operator/controllers/installer.ts';
import { memberController } from '../../../lab/operator/controllers/membership.ts';
import { syncStatus } from '../../../lab/operator/controllers/status.ts';
import { syncEndpoints } from '../../../lab/operator/controllers/target-config.ts';
import { EtcdError } from '../../../lab/operator/etcd-client.ts';
import { openStatus } from '../../../lab/operator/own-status.ts';
import { PROFILES } from '../../../lab/operator/rules/profiles.ts';
import type { Member, MemberHealth } from '../../../lab/operator/rules/types.ts';
import type { View } from '../../../lab/operator/view.ts';
import { DEFAULT_DELAYS, SHORT_DELAYS } from '../../../lab/platform/delays.ts';
import { healthy, machine, master, member, operand, three } from './support.ts';

/**
 * Tests the operator's delayed reactions by advancing the clock. The view has only the fields that these controllers
 * read.
 */
const view = {
  etcd: {},
  masters: three(master),
  machines: three(machine),
  operands: three(operand),
  object: () => ({
    metadata: { name: 'etcd-endpoints' },
    data: { b: '10.0.0.11', c: '10.0.0.12', d: '10.0.0.13' },
  }),
} as unknown as View;

function operatorWith(more: Partial<Operator>): { operator: Operator; written: string[] } {
  const written: string[] = [];
  const api = { send: async (_method: string, path: string) => written.push(path) };
  const operator = {
    api,
    profile: PROFILES.main,
    ownStatus: openStatus({}, PROFILES.main),
    delays: () => DEFAULT_DELAYS,
    due: createDebouncer(),
    log: () => {},
    record: () => {},
    ...more,
  };
  // Omits the fields that these controllers do not use.
  return { operator: operator as unknown as Operator, written };
}

function statusOf({ ownStatus }: Operator, type: string): string | undefined {
  return ownStatus.conditions().find((each) => each.type === type)?.status;
}

test('etcd-endpoints follows a removal after 15 to 50 seconds', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const { operator, written } = operatorWith({ liveMembers: () => [member(0), member(1)] });
  await syncEndpoints(view, operator);
  t.mock.timers.tick(14_000);
  await syncEndpoints(view, operator);
  assert.deepEqual(written, []);
  t.mock.timers.tick(37_000);
  await syncEndpoints(view, operator);
  assert.equal(written.length, 1);
});

test('a change of the lag factor applies to a pending reaction', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  let factor = 1;
  const due = createDebouncer(() => factor);
  const { operator, written } = operatorWith({ due, liveMembers: () => [member(0), member(1)] });
  await syncEndpoints(view, operator);
  t.mock.timers.tick(11_000);
  await syncEndpoints(view, operator);
  assert.deepEqual(written, []);
  factor = 0.2;
  await syncEndpoints(view, operator);
  assert.equal(written.length, 1);
});

const installerWaits = (members: Member[]) => {
  const { operator } = operatorWith({
    delays: () => ({ ...DEFAULT_DELAYS, ...SHORT_DELAYS }),
    liveMembers: () => members,
  });
  return view.masters.map(({ name }) => installerWaitSeconds(operator, name));
};

test('a shortened rollout leaves time for a promotion before it restarts one of two voters', () => {
  assert.deepEqual(installerWaits(three(member)), [2, 2, 2]);
  assert.deepEqual(installerWaits([member(0), member(1)]), [30, 30, 2]);
  assert.deepEqual(installerWaits([member(0), member(1), { ...member(2), learner: true }]), [30, 30, 2]);
});

test('the members stay degraded for 45 seconds after they become healthy', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  let members: MemberHealth[] = three(healthy).with(2, { ...healthy(2), healthy: false });
  const { operator } = operatorWith({ cache: { now: () => members, run: async () => {} } });
  await syncStatus(view, operator);
  assert.equal(statusOf(operator, 'EtcdMembersDegraded'), 'True');
  members = [healthy(0), healthy(1)];
  await syncStatus(view, operator);
  t.mock.timers.tick(44_000);
  await syncStatus(view, operator);
  assert.equal(statusOf(operator, 'EtcdMembersDegraded'), 'True');
  t.mock.timers.tick(2_000);
  await syncStatus(view, operator);
  assert.equal(statusOf(operator, 'EtcdMembersDegraded'), 'False');
});

test('a rejected promotion degrades the member controller for 30 seconds, even if the next one succeeds', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.parse('2026-11-22T18:00:00Z') });
  let learner = true;
  const etcd = {
    members: async (): Promise<Member[]> => three(member).with(2, { ...member(2), learner }),
    health: async () => three(healthy),
    promote: async () => {
      throw new EtcdError('can only promote a learner member which is in sync with leader');
    },
  };
  const { operator } = operatorWith({ etcd: etcd as unknown as Operator['etcd'] });
  const sync = memberController(operator);
  await sync(view);
  assert.equal(statusOf(operator, 'ClusterMemberControllerDegraded'), 'True');
  learner = false;
  t.mock.timers.tick(29_000);
  await sync(view);
  assert.equal(statusOf(operator, 'ClusterMemberControllerDegraded'), 'True');
  t.mock.timers.tick(2_000);
  await sync(view);
  assert.equal(statusOf(operator, 'ClusterMemberControllerDegraded'), 'False');
});
