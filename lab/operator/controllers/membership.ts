import { messageOf } from '../../../domain/text.ts';
import type { Operator } from '../context.ts';
import { EtcdError } from '../etcd-client.ts';
import { syncCondition } from '../rules/conditions.ts';
import { additionOf, promotableOf, removableOf } from '../rules/membership.ts';
import { isStable } from '../rules/revisions.ts';
import { hexId, type Member } from '../rules/types.ts';
import type { View } from '../view.ts';

const RESYNC_MS = 33 * 60_000;
const LONGEST_BACKOFF_MS = 60_000;

/** After a rejected promotion, the controller stays degraded for about this long, even if the next attempt succeeds. */
const DEGRADED_MS = 30_000;

/** ClusterMemberController: adds missing members as learners and promotes them, unless a member is unhealthy. */
export function memberController(operator: Operator): (view: View) => Promise<void> {
  const { etcd, record, log, ownStatus } = operator;
  let lastLogged = '';
  let refused = { at: 0, why: '' };
  return async (view) => {
    const members = await etcd.members();
    const health = await etcd.health(members);
    const anyUnhealthy = health.some(({ healthy }) => !healthy);
    const { masters, machines, operands } = view;
    const addition = additionOf({ masters, members, anyUnhealthy, machines, operands });
    if ('add' in addition) {
      await etcd.addLearner(addition.add);
      record(
        'cluster-member-controller',
        'MemberAddAsLearner',
        `successfully added new member ${addition.add}`,
      );
      return;
    }
    if (addition.skip !== lastLogged) log((lastLogged = addition.skip));
    for (const member of anyUnhealthy ? [] : promotableOf(members, machines)) {
      const why = await promote(operator, member);
      if (why !== undefined) refused = { at: Date.now(), why };
    }
    const isDegraded = Date.now() - refused.at < DEGRADED_MS * operator.delays().operatorLagFactor;
    ownStatus.report(syncCondition('ClusterMemberController', isDegraded ? refused.why : undefined));
  };
}

/** Resolves to the error if the etcd leader rejects the promotion, as it does for a learner that is not in sync. */
async function promote({ etcd, record, log }: Operator, member: Member): Promise<string | undefined> {
  try {
    await etcd.promote(member.id);
    record(
      'cluster-member-controller',
      'MemberPromote',
      `successfully promoted learner member ${member.peerUrls[0]}`,
    );
    return undefined;
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    log(`not promoted: ${error.message}`);
    return `could not promote ${member.name}: ${error.message}`;
  }
}

/**
 * ClusterMemberRemovalController: runs when a Node, Machine or ConfigMap changes, or after 33 minutes. It may therefore
 * run within seconds, or long after a runbook has started.
 */
export function removalController(operator: Operator): (view: View) => Promise<void> {
  let seen = '';
  let failures = 0;
  let notBefore = 0;
  return async (view) => {
    const now = Date.now();
    const shouldSync = failures > 0 ? now >= notBefore : view.events !== seen || now >= notBefore;
    if (!shouldSync) return;
    seen = view.events;
    try {
      await removeOrphans(view, operator);
      failures = 0;
      notBefore = Date.now() + RESYNC_MS;
      operator.ownStatus.report(syncCondition('ClusterMemberRemovalController', undefined));
    } catch (error) {
      failures += 1;
      notBefore =
        Date.now() + Math.min(1000 * 2 ** failures, LONGEST_BACKOFF_MS) * operator.delays().operatorLagFactor;
      const message = messageOf(error);
      operator.ownStatus.report(syncCondition('ClusterMemberRemovalController', message));
      throw error;
    }
  };
}

async function removeOrphans(view: View, operator: Operator): Promise<void> {
  const { etcd, ownStatus, profile, log, record } = operator;
  const members = await etcd.members();
  const removable = removableOf({
    endpoints: view.object('configmap', 'etcd-endpoints')?.data ?? {},
    members,
    masters: view.masters,
    machines: view.machines,
    stable: isStable(ownStatus.nodes(), ownStatus.latest()),
    waitsForStableRevision: profile.waitsForStableRevision,
  });
  if (typeof removable === 'string') return log(`removal: ${removable}`);
  for (const member of removable) {
    const [health] = await etcd.health([member]);
    if (health?.healthy) {
      throw new Error(
        `cannot remove member: ${member.peerUrls[0]} because it is reported as healthy but its machine and node are gone`,
      );
    }
    await etcd.remove(member.id);
    const id = profile.eventIds === 'hex' ? `[${hexId(member)}]` : member.id;
    record('cluster-member-removal-controller', 'MemberRemove', `removed member with ID: ${id}`);
  }
}
