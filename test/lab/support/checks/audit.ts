import { CPR_USER } from '../../../../lab/cluster/install.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { type AuditEvent, auditEvents } from './audit-log.ts';

const reads = ['get', 'list', 'watch'];
/** Self-reviews use the "create" verb but change nothing. */
const selfReviews = ['selfsubjectaccessreviews', 'selfsubjectrulesreviews', 'selfsubjectreviews'];

/** The writes by cpr's identity since that time, according to the API server audit logs. */
export async function writesByCpr(lab: Lab, since: string, user = CPR_USER): Promise<string[]> {
  const events = await auditEvents(lab, { user, since });
  return events
    .filter(({ verb, resource }) => !reads.includes(verb) && !selfReviews.includes(resource))
    .map(describeEvent);
}

/** Counts all requests by cpr. Without any, the absence of writes would be meaningless. */
export async function requestsByCpr(lab: Lab, since: string): Promise<number> {
  return (await auditEvents(lab, { user: CPR_USER, since })).length;
}

function describeEvent({ verb, resource, subresource, code }: AuditEvent): string {
  return `${verb} ${subresource ? `${resource}/${subresource}` : resource}: ${code}`;
}
