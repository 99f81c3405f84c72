import type { MemberView } from './etcd/member.ts';
import type { Health } from './health.ts';
import { type Reading, valueOf } from './reading.ts';

/** Quorum arithmetic for control planes of one, three and five masters. */

interface Master {
  member?: Pick<MemberView, 'members'>;
  etcd?: Reading<Health>;
}

/** An inventory with one master may be incomplete, so that master's etcd member must confirm that it is the only one. */
export function isSingleNode(masters: Master[]): boolean {
  return (
    masters.length === 1 && (valueOf(masters[0]?.member?.members)?.length === 1 || hasExternalEtcd(masters))
  );
}

/** With external etcd, no change to a master can break quorum, and any number of masters is normal. */
export function hasExternalEtcd(masters: Master[]): boolean {
  return masters.length > 0 && masters.every(({ etcd }) => valueOf(etcd)?.isExternal);
}

export function isSupportedSize(masters: number): boolean {
  return [1, 3, 5].includes(masters);
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** How many more voters can fail before quorum is lost; negative if it is already lost. */
export function toleranceOf(voters: number, healthy: number): number {
  return healthy - quorumOf(voters);
}

export interface VoterCount {
  voters: number;
  healthy: number;
}

export function describeQuorumImpact(now: VoterCount, change: VoterChange): string[] {
  return [
    `Now: ${describeVoterCount(now)}`,
    ...(change === 'remove' ? [`After removal: ${describeVoterCount(countAfter(now, change))}`] : []),
    ...describeOutageRisk(now, change),
  ];
}

type VoterChange = 'remove' | 'removed' | 'keep';

function countAfter({ voters, healthy }: VoterCount, change: VoterChange): VoterCount {
  return { voters: change === 'remove' ? voters - 1 : voters, healthy };
}

/** A warning if no further failure is tolerated after the change. */
export function describeOutageRisk(now: VoterCount, change: VoterChange): string[] {
  const { voters, healthy } = countAfter(now, change);
  if (toleranceOf(voters, healthy) !== 0) return [];
  const until = change === 'remove' ? 'the new member is promoted' : 'the member recovers';
  return [`Until ${until}, one more failure causes an outage.`];
}

function describeVoterCount({ voters, healthy }: VoterCount): string {
  const tolerated = toleranceOf(voters, healthy);
  const noun = voters === 1 ? 'voter' : 'voters';
  const needed = `${voters} ${noun}, ${quorumOf(voters)} needed for quorum, ${healthy} healthy:`;
  if (tolerated < 0) return `${needed} quorum is lost.`;
  if (tolerated === 0) return `${needed} no further failure is tolerated.`;
  return `${needed} ${tolerated} more can fail.`;
}

/**
 * Returns why no member may be removed now, or undefined. Stricter than etcd's own check, which allows going from two
 * voters to one, and removing a member while all are healthy.
 *
 * Either every master has a voter and only the target's is unhealthy, or the target's member was already removed and
 * every other master has one.
 */
export function checkVoterCount(
  count: VoterCount,
  masters: number,
  target: 'listed' | 'removed',
): string | undefined {
  const { voters, healthy } = count;
  if (masters !== 3 && masters !== 5) return `${masters} masters; this recovery supports three or five`;
  if (toleranceOf(voters, healthy) < 0) return describeVoterCount(count);
  const wanted = target === 'listed' ? masters : masters - 1;
  if (voters !== wanted) return `${voters} voters, expected ${wanted}`;
  if (healthy !== masters - 1) return `${healthy} of ${voters} voters are healthy, expected ${masters - 1}`;
  return toleranceOf(masters - 1, healthy) < 0 ? describeVoterCount(count) : undefined;
}
