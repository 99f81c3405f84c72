import { onPlatform } from '../../domain/platform/index.ts';
import type { QuorumActivityInput } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { discardStaged } from '../cluster/etcd/discard-staged.ts';
import { inspectInstallation } from '../cluster/platform/read-installation.ts';
import { bindTo, bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import { admitNext } from './admit.ts';
import type { RestoreContext } from './context.ts';
import { inspectEtcd } from './inspect.ts';
import { noteLoss } from './list-lost-changes.ts';
import { awaitOldMembers, fenceOldMember } from './old-members.ts';
import { bringApiBack, fenceMasters, prepareRestore, startQuorum, unfenceMasters } from './restore.ts';
import { verifyEtcdRecovered, verifyPlatformRestored, verifyQuorumServes } from './verify.ts';

export function createQuorumActivities(registry: ClusterRegistry) {
  const approved = bindTo(registry, ({ cluster, pins: params }: QuorumActivityInput) => ({
    cluster,
    scripts: params.scripts,
  }));
  const on = <Input, Result>(work: (context: RestoreContext, input: Input) => Promise<Result>) =>
    approved((access, input: QuorumActivityInput & Input) => work({ ...access, pins: input.pins }, input));
  return {
    /** `snapshot`: look only for the snapshot at this path. */
    surveyEtcd: bindToCluster(registry)(async (session, { snapshot }: { snapshot?: string }) => {
      const inspection = await inspectEtcd(session, { scope: 'all', runId: 'observe', snapshot });
      const masters = inspection.masters.map(({ name, seen }) => ({ name, reading: seen }));
      const found = await inspectInstallation(session, masters, inspection.apiReads);
      return { ...inspection, ...onPlatform(session.cluster), ...found };
    }),
    discardStagedSnapshot: bindToCluster(registry)((access, { node, id }: { node: string; id: string }) =>
      discardStaged(access, node, id),
    ),
    prepareRestore: on(prepareRestore),
    noteLoss: on(noteLoss),
    fenceMasters: on(fenceMasters),
    unfenceMasters: on((context, { nodes }: { nodes: string[] }) => unfenceMasters(context, nodes)),
    startQuorum: on(startQuorum),
    bringApiBack: on((context, { timeoutMs }: { timeoutMs: number }) => bringApiBack(context, timeoutMs)),
    admitNext: on((context, { nodes }: { nodes: string[] }) => admitNext(context, nodes)),
    proveQuorumServes: on(verifyQuorumServes),
    proveEtcdWhole: on(verifyEtcdRecovered),
    provePlatformRestored: on(verifyPlatformRestored),
    awaitOldMembers: on((context, { nodes, forMs }: { nodes: string[]; forMs: number }) =>
      awaitOldMembers(context, nodes, forMs),
    ),
    fenceOldMember: on((context, { node }: { node: string }) => fenceOldMember(context, node)),
  };
}

export type QuorumActivities = ReturnType<typeof createQuorumActivities>;
