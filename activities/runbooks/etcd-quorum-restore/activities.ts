import { onPlatform } from '../../../domain/platform/index.ts';
import type { QuorumActivityInput } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { type ClusterRegistry, withCluster } from '../../cluster-registry.ts';
import { inspectInstallation } from '../../platform/read-installation.ts';
import { admitNext } from './admit.ts';
import type { RestoreContext } from './context.ts';
import { inspectEtcd } from './inspect.ts';
import { noteLoss } from './list-lost-changes.ts';
import { awaitOldMembers, fenceOldMember } from './old-members.ts';
import { bringApiBack, fenceMasters, prepareRestore, startQuorum, unfenceMasters } from './restore.ts';
import { verifyEtcdRecovered, verifyPlatformRestored, verifyQuorumServes } from './verify.ts';

type VerifyInput = QuorumActivityInput & { soakMs: number; timeoutMs: number };

export function createQuorumActivities(access: ClusterRegistry) {
  /** Runs only the approved scripts. */
  function onMasters<T>(
    { cluster, pins }: QuorumActivityInput,
    work: (context: RestoreContext) => Promise<T>,
  ): Promise<T> {
    return withCluster(access, { cluster, scripts: pins.scripts }, (session) => work({ ...session, pins }));
  }
  return {
    /** `snapshot`: look only for the snapshot at this path. */
    surveyEtcd: ({ cluster, snapshot }: { cluster: string; snapshot?: string }) =>
      withCluster(access, { cluster }, async (session) => {
        const inspection = await inspectEtcd(session, { scope: 'all', runId: 'observe', snapshot });
        const masters = inspection.masters.map(({ name, seen }) => ({ name, reading: seen }));
        const found = await inspectInstallation(session, masters, inspection.apiReads);
        return { ...inspection, ...onPlatform(session.cluster), ...found };
      }),
    prepareRestore: (input: QuorumActivityInput) => onMasters(input, prepareRestore),
    noteLoss: (input: QuorumActivityInput) => onMasters(input, noteLoss),
    fenceMasters: (input: QuorumActivityInput) => onMasters(input, fenceMasters),
    unfenceMasters: (input: QuorumActivityInput & { nodes: string[] }) =>
      onMasters(input, (context) => unfenceMasters(context, input.nodes)),
    startQuorum: (input: QuorumActivityInput) => onMasters(input, startQuorum),
    bringApiBack: (input: QuorumActivityInput & { timeoutMs: number }) =>
      onMasters(input, (context) => bringApiBack(context, input.timeoutMs)),
    admitNext: (input: QuorumActivityInput & { nodes: string[] }) =>
      onMasters(input, (context) => admitNext(context, input.nodes)),
    proveQuorumServes: (input: VerifyInput) =>
      onMasters(input, (context) => verifyQuorumServes(context, input)),
    proveEtcdWhole: (input: VerifyInput) =>
      onMasters(input, (context) => verifyEtcdRecovered(context, input)),
    provePlatformRestored: (input: VerifyInput) =>
      onMasters(input, (context) => verifyPlatformRestored(context, input)),
    awaitOldMembers: (input: QuorumActivityInput & { nodes: string[]; forMs: number }) =>
      onMasters(input, (context) => awaitOldMembers(context, input.nodes, input.forMs)),
    fenceOldMember: (input: QuorumActivityInput & { node: string }) =>
      onMasters(input, (context) => fenceOldMember(context, input.node)),
  };
}

export type QuorumActivities = ReturnType<typeof createQuorumActivities>;
