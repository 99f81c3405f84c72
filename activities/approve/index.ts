import { type ClusterConnection, clusterOf } from '../connections/cluster.ts';
import type { ApproveActivities } from '../contract.ts';
import { heartbeating } from '../heartbeat.ts';
import { verifySignature } from './verify.ts';

export function createApproveActivities({
  inventory,
  pageOrigins = () => [],
}: {
  inventory: (cluster: string) => Pick<ClusterConnection, 'approvers'> | undefined;
  /** The approval pages on which passkeys may be used. Called for each signature. */
  pageOrigins?: () => string[];
}): ApproveActivities {
  return {
    verifyStatement(input) {
      const { approvers } = clusterOf(inventory, input.cluster);
      return heartbeating((signal) => verifySignature(approvers, input, signal, pageOrigins()));
    },
  };
}
