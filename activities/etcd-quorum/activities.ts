import { addsMember, onPlatform } from '../../domain/platform/index.ts';
import type {
  QuorumActivities,
  QuorumActivityInput,
} from '../../domain/runbooks/etcd-quorum-restore/activities.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { DetailedObservations } from '../contract.ts';
import { inspectInstallation } from '../platform/read-installation.ts';
import { addMembers } from './add-members.ts';
import { admitNext } from './admit.ts';
import type { RestoreContext } from './context.ts';
import { inspectEtcd } from './inspect.ts';
import { noteLoss } from './list-lost-changes.ts';
import { awaitOldMembers, fenceOldMember } from './old-members.ts';
import { bringApiBack, fenceMasters, prepareRestore, startQuorum, unfenceMasters } from './restore.ts';
import { verifyEtcdRecovered, verifyPlatformRestored, verifyQuorumServes } from './verify.ts';

export function createQuorumActivities(
  access: ClusterRegistry,
): Pick<DetailedObservations, 'surveyEtcd'> & QuorumActivities {
  /** Runs only the approved scripts. */
  function onMasters<T>(
    { cluster, pins }: QuorumActivityInput,
    work: (context: RestoreContext) => Promise<T>,
  ): Promise<T> {
    return withCluster(access, { cluster, scripts: pins.scripts }, (session) => work({ ...session, pins }));
  }
  return {
    surveyEtcd: ({ cluster, snapshot }) =>
      withCluster(access, { cluster }, async (session) => {
        const inspection = await inspectEtcd(session, { scope: 'all', runId: 'observe', snapshot });
        const masters = inspection.masters.map(({ name, seen }) => ({ name, reading: seen }));
        const found = await inspectInstallation(session, masters, inspection.apiReads);
        return { ...inspection, ...onPlatform(session.cluster), ...found };
      }),
    prepareRestore: (input) => onMasters(input, prepareRestore),
    noteLoss: (input) => onMasters(input, noteLoss),
    fenceMasters: (input) => onMasters(input, fenceMasters),
    unfenceMasters: (input) => onMasters(input, (context) => unfenceMasters(context, input.nodes)),
    startQuorum: (input) => onMasters(input, startQuorum),
    bringApiBack: (input) => onMasters(input, (context) => bringApiBack(context, input.timeoutMs)),
    admitNext: (input) =>
      onMasters(input, (context) => (addsMember(input.pins) ? addMembers : admitNext)(context, input.nodes)),
    proveQuorumServes: (input) => onMasters(input, (context) => verifyQuorumServes(context, input)),
    proveEtcdWhole: (input) => onMasters(input, (context) => verifyEtcdRecovered(context, input)),
    provePlatformRestored: (input) => onMasters(input, (context) => verifyPlatformRestored(context, input)),
    awaitOldMembers: (input) =>
      onMasters(input, (context) => awaitOldMembers(context, input.nodes, input.forMs)),
    fenceOldMember: (input) => onMasters(input, (context) => fenceOldMember(context, input.node)),
  };
}
