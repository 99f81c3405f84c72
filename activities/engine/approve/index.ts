import { heartbeating } from '../../common/heartbeat.ts';
import { type ClusterConnection, clusterOf } from '../../connections/cluster.ts';
import { verifySignature, type VerifyStatementInput } from './verify.ts';

export function createApproveActivities({
  inventory,
  pageOrigins = () => [],
}: {
  inventory: (cluster: string) => Pick<ClusterConnection, 'approvers'> | undefined;
  /** The approval pages on which passkeys may be used. Called for each signature. */
  pageOrigins?: () => string[];
}) {
  return {
    /**
     * Checks that the signature matches exactly these fields, and that the cluster's allowed-signers file lists its key
     * for `statement.by`. If the file is missing or unreadable, every signature is refused; no error is thrown.
     */
    verifyStatement(input: VerifyStatementInput) {
      const { approvers } = clusterOf(inventory, input.cluster);
      return heartbeating((signal) => verifySignature(approvers, input, signal, pageOrigins()));
    },
  };
}
