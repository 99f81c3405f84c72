import type { QuorumActInput, QuorumActs } from '../../domain/etcd-quorum-restore/acts.ts';
import { type ClusterAccess, reachCluster } from '../cluster-access.ts';
import type { CloserLooks } from '../contract.ts';
import { admitNext } from './admit.ts';
import type { Hands } from './hands.ts';
import { noteLoss } from './note-loss.ts';
import { awaitOldMembers, fenceOldMember } from './old-members.ts';
import { proveEtcdWhole, provePlatformRestored, proveQuorumServes } from './prove.ts';
import { bringApiBack, fenceMasters, prepareRestore, startQuorum, unfenceMasters } from './restore.ts';
import { surveyEtcd } from './survey.ts';

export function createQuorumActivities(access: ClusterAccess): Pick<CloserLooks, 'surveyEtcd'> & QuorumActs {
  /** Runs only the approved scripts. */
  function onMasters<T>({ cluster, pins }: QuorumActInput, work: (hands: Hands) => Promise<T>): Promise<T> {
    return reachCluster(access, { cluster, scripts: pins.scripts }, (reach) => work({ ...reach, pins }));
  }
  return {
    surveyEtcd: ({ cluster, snapshot }) =>
      reachCluster(access, { cluster }, (reach) =>
        surveyEtcd(reach, { scope: 'all', runId: 'observe', snapshot }),
      ),
    prepareRestore: (input) => onMasters(input, prepareRestore),
    noteLoss: (input) => onMasters(input, noteLoss),
    fenceMasters: (input) => onMasters(input, fenceMasters),
    unfenceMasters: (input) => onMasters(input, (hands) => unfenceMasters(hands, input.nodes)),
    startQuorum: (input) => onMasters(input, startQuorum),
    bringApiBack: (input) => onMasters(input, (hands) => bringApiBack(hands, input.timeoutMs)),
    admitNext: (input) => onMasters(input, (hands) => admitNext(hands, input.nodes)),
    proveQuorumServes: (input) => onMasters(input, (hands) => proveQuorumServes(hands, input)),
    proveEtcdWhole: (input) => onMasters(input, (hands) => proveEtcdWhole(hands, input)),
    provePlatformRestored: (input) => onMasters(input, (hands) => provePlatformRestored(hands, input)),
    awaitOldMembers: (input) => onMasters(input, (hands) => awaitOldMembers(hands, input.nodes, input.forMs)),
    fenceOldMember: (input) => onMasters(input, (hands) => fenceOldMember(hands, input.node)),
  };
}
