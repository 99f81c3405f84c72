import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import type { CertificateFacts } from '../observation.ts';
import { nodeCommonName, nodesOrganization } from './names.ts';

/** A kubelet renews its Lease every 10 s. After 40 s without a renewal, the node controller marks the Node Unknown. */
const leaseLifetimeMs = 40_000;

/**
 * Both times come from the node's clock, so skew does not matter. A renewal before `since` (the running kubelet's
 * start) came from the previous process.
 */
export function isLeaseFresh(renewedAt: string | undefined, nodeTime: string, since?: string): boolean {
  const renewed = Date.parse(renewedAt ?? '');
  if (!(Date.parse(nodeTime) - renewed < leaseLifetimeMs)) return false;
  return since === undefined || renewed >= Date.parse(since);
}

export const mastersGroup = 'system:masters';

export function adminGroupsOf(on: OnPlatform): string {
  return platformOf(on).credentials.adminGroups.join(' or ');
}

/** Requires exactly one organization: adding `system:masters` would make the subject cluster-admin. */
export function isOwnSubject(
  { commonName, organizations }: Pick<CertificateFacts, 'commonName' | 'organizations'>,
  node: string,
): boolean {
  return (
    commonName === nodeCommonName(node) &&
    organizations.length === 1 &&
    organizations[0] === nodesOrganization
  );
}
