import type { ActivityResult } from '../../domain/run/activities.ts';
import type { DataHash } from '../../domain/run/etcd/postconditions.ts';
import { outlookOf } from '../../domain/runbooks/etcd-space/outlook.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { sizeOf } from '../../domain/text.ts';
import { readHash } from '../cluster/etcd/observe/read-members.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { maxInUseBytes, measureObjects, type MemberMeasurement, pickMemberToMeasure } from './measure.ts';
import { measureIdleMembers } from './members.ts';
import { isOverQuota } from './space.ts';

const POLL_MS = 3000;
/** The API server compacts every five minutes, which can happen between two hashes. */
const HASH_TRIES = 3;

interface Sample {
  missing: string[];
  members: MemberMeasurement[];
  at: number;
}

/**
 * Waits until etcd has committed writes without the alarm for `soakMs`, then compares the data of all members. API
 * servers renew their own leases every ten seconds, so this works even if the kubelets are broken.
 */
export async function verifySpace(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
  { soakMs, timeoutMs }: SoakTimes,
): Promise<ActivityResult & { proofs: string[]; outlook: string }> {
  const startRevision = revisionOf(await measureIdleMembers(access, params));
  let first: Sample | undefined;
  const last = await waitUntilStable(
    async (): Promise<Sample> => {
      const members = await measureIdleMembers(access, params);
      const missing = faultsOf(members);
      if (revisionOf(members) <= startRevision)
        missing.push(`etcd has not committed a write since revision ${startRevision}`);
      const sample = { missing, members, at: Date.now() };
      first = missing.length === 0 ? (first ?? sample) : undefined;
      return sample;
    },
    (missing) => failure('NotYetHealthy', missing),
    {
      soakMs,
      timeoutMs,
      pollMs: POLL_MS,
      signal: access.signal,
      goal: 'for etcd to accept writes',
      restored: 'etcd accepts writes',
    },
  );
  const { hash, revision } = await verifySameHash(access, last.members);
  const isSingleMember = last.members.length === 1;
  const database = isSingleMember ? 'the database' : "every member's database";
  const dataState = isSingleMember ? 'the data is readable' : 'all members hold the same data';
  const postconditions = [
    `the NOSPACE alarm has been clear for ${soakMs / 1000} s`,
    `${database} is below its quota: ${last.members.map(describeUsage).join(', ')}`,
    `etcd commits writes: its revision went from ${startRevision} to ${revisionOf(last.members)}`,
    `${dataState}: hash ${hash} at revision ${revision}`,
  ];
  const notes = [growthWarning(first ?? last, last), await outlookNow(access, last.members)];
  const outlook = notes.filter(Boolean).join(' ');
  return {
    changed: false,
    sentence: 'etcd accepts writes and has free space',
    proofs: postconditions,
    outlook,
  };
}

function faultsOf(members: MemberMeasurement[]): string[] {
  const faults: string[] = [];
  for (const member of members) {
    if (member.noSpaceAlarms !== 0)
      faults.push(`${member.node} reports the NOSPACE alarm or could not list its alarms`);
    if (isOverQuota(member)) faults.push(`the database on ${member.node} is over its quota`);
  }
  return faults;
}

function describeUsage({ node, fileBytes, quotaBytes }: MemberMeasurement): string {
  return `${node} ${sizeOf(fileBytes)} of ${sizeOf(quotaBytes)}`;
}

function revisionOf(members: MemberMeasurement[]): number {
  return Math.max(...members.map(({ answer }) => answer?.revision ?? 0));
}

/** Sequential, because a member accepts no writes while it hashes its data. */
async function verifySameHash(access: ClusterAccess, members: MemberMeasurement[]): Promise<DataHash> {
  const revision = Math.min(...members.map(({ answer }) => answer?.revision ?? 0));
  for (let tries = 1; ; tries++) {
    const hashes: DataHash[] = [];
    for (const { node } of members) {
      reportWaiting([`for etcd on ${node} to hash its data`]);
      hashes.push(await readHash(access, node, revision));
    }
    const [one] = hashes;
    const isComparable = hashes.every(({ compactRevision }) => compactRevision === one?.compactRevision);
    if (one && isComparable && hashes.every(({ hash }) => hash === one.hash)) return one;
    if (isComparable || tries === HASH_TRIES) {
      const problem = isComparable
        ? "the members' data differs"
        : 'the members are compacted to different revisions, so their hashes cannot be compared';
      const byMember = hashes.map(({ memberId, hash }) => `${memberId} has ${hash}`).join(', ');
      throw failure('NotYetHealthy', `${problem} at revision ${revision}: ${byMember}`);
    }
  }
}

/**
 * Undefined unless the database would soon be full again. Growth from history is temporary, because the API server
 * compacts every five minutes.
 */
function growthWarning(first: Sample, last: Sample): string | undefined {
  const minutes = (last.at - first.at) / 60_000;
  const grown = maxInUseBytes(last.members) - maxInUseBytes(first.members);
  const free = Math.min(...last.members.map(({ quotaBytes, inUseBytes }) => quotaBytes - inUseBytes));
  const left = (free / grown) * minutes;
  if (grown <= 0 || !(left < 60)) return undefined;
  return `The database is growing by ${sizeOf(grown / minutes)} per minute and at this rate will be full in ${Math.ceil(left)} minutes: find the client that is writing.`;
}

function usageRatio({ fileBytes, quotaBytes }: MemberMeasurement): number {
  return fileBytes / quotaBytes;
}

async function outlookNow(access: ClusterAccess, members: MemberMeasurement[]): Promise<string> {
  const [space] = members.toSorted((one, other) => usageRatio(other) - usageRatio(one));
  const node = pickMemberToMeasure(members)?.node;
  if (!space || node === undefined) return '';
  reportWaiting([`for etcd on ${node} to measure the size of each resource type`]);
  // Sizes are informational, so a failure here does not fail the verification.
  const kinds = await measureObjects(access, node).then(
    (weighed) => weighed.kinds,
    () => [],
  );
  return outlookOf({ space, kinds }, access.cluster);
}
