import { stringify } from 'yaml';

/**
 * Logs every write and every request by cpr's identity, without bodies, which can contain tokens. Leases are excluded
 * because their renewals are three quarters of all writes.
 */
const POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'Metadata', userGroups: ['system:serviceaccounts:control-plane-recovery'] },
    { level: 'None', resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }] },
    { level: 'Metadata', verbs: ['create', 'update', 'patch', 'delete', 'deletecollection'] },
    { level: 'None' },
  ],
};

export function auditPolicy(): string {
  return stringify(POLICY);
}
