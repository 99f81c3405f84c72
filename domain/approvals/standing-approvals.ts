import { sameName } from './input.ts';
import type { Statement } from './signed-fields.ts';

/**
 * Returns the approvals that still count, one for each name, given the responses to one approval request in the order
 * of their arrival. The signed times decide the order, because an old statement can be sent again.
 */
export function standingApprovals<Response extends { statement: Statement }>(
  responses: readonly Response[],
): Response[] {
  const issuedAt = ({ statement }: Response) => Date.parse(statement['issued'] ?? '');
  let standing: Response[] = [];
  for (const response of responses.toSorted((one, other) => issuedAt(one) - issuedAt(other))) {
    const { decision, by = '' } = response.statement;
    if (decision === 'reject') return [];
    standing = standing.filter(({ statement }) => !sameName(statement['by'] ?? '', by));
    if (decision === 'approve') standing.push(response);
  }
  return standing;
}
