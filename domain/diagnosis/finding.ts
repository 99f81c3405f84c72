import type { FindingDefinition, Occurrence } from './definition.ts';
import { admissionFindings } from './findings/api/admission.ts';
import { apiFindings, permissionFindings } from './findings/api/api.ts';
import { authenticationFindings } from './findings/api/authentication.ts';
import { authorizationFindings } from './findings/api/authorization.ts';
import { connectionFindings, reachabilityFindings } from './findings/api/connections.ts';
import { serviceAccountKeyFindings } from './findings/api/service-account-keys.ts';
import { archiveFindings } from './findings/archive.ts';
import { certificateFindings } from './findings/certificates/certificates.ts';
import {
  certificateRenewalFindings,
  controlPlaneCertificateFindings,
} from './findings/certificates/renewal.ts';
import { changeFindings } from './findings/changes.ts';
import { controllerFindings } from './findings/controllers.ts';
import { backupFindings } from './findings/etcd/backups.ts';
import { etcdClusterFindings } from './findings/etcd/cluster.ts';
import { etcdMemberFindings } from './findings/etcd/member.ts';
import { etcdSpaceFindings } from './findings/etcd/space.ts';
import { installationFindings, mismatchFindings } from './findings/installation.ts';
import { leftoverFindings } from './findings/leftovers.ts';
import { blockedUnitFindings } from './findings/node/blocked.ts';
import { clockFindings, hostFindings } from './findings/node/host.ts';
import { machineFindings } from './findings/node/machine.ts';
import { manifestFindings } from './findings/node/manifests.ts';
import { nodeFindings } from './findings/node/node.ts';
import { openShiftNetworkFindings } from './findings/node/openshift-network.ts';
import { stalledFindings } from './findings/node/stalled.ts';
import { podFindings, staticPodFindings } from './findings/node/static-pods.ts';
import { unitFindings } from './findings/node/units.ts';
import { operatorFindings } from './findings/operators.ts';
import { platformFindings } from './findings/platform.ts';
import { revisionFindings } from './findings/revisions.ts';

/** In dependency order, deepest first. Findings of equal severity are listed in this order. */
const entries = {
  ...mismatchFindings,
  ...installationFindings,
  ...changeFindings,
  ...hostFindings,
  ...blockedUnitFindings,
  ...clockFindings,
  ...certificateRenewalFindings,
  ...unitFindings,
  ...openShiftNetworkFindings,
  ...etcdSpaceFindings,
  ...etcdClusterFindings,
  ...machineFindings,
  ...etcdMemberFindings,
  ...manifestFindings,
  ...reachabilityFindings,
  ...certificateFindings,
  ...controlPlaneCertificateFindings,
  ...authenticationFindings,
  ...authorizationFindings,
  ...stalledFindings,
  ...nodeFindings,
  ...connectionFindings,
  ...apiFindings,
  ...serviceAccountKeyFindings,
  ...admissionFindings,
  ...controllerFindings,
  ...staticPodFindings,
  ...revisionFindings,
  ...platformFindings,
  ...backupFindings,
  ...operatorFindings,
  ...podFindings,
  ...archiveFindings,
  ...leftoverFindings,
  ...permissionFindings,
};

export type FindingCode = keyof typeof entries;

export const findings: Record<FindingCode, FindingDefinition> = entries;
export const findingCodes = Object.keys(findings) as FindingCode[];

/** An occurrence together with its finding name. */
export interface Finding extends Omit<Occurrence, 'remedy'> {
  code: FindingCode;
  /** The root cause; fixing it also clears this finding. Absent if this finding is a root cause. */
  cause?: { code: FindingCode; node?: string };
  /** The runbook that fixes it, or the page to read. */
  remedy: NonNullable<Occurrence['remedy']> | { page: string };
}

/** Falls back to the sentence, because a worker of another version may report findings unknown to this one. */
export function headlineOf({ code, severity, node = '', sentence, headline: own }: Finding): string {
  const entry: FindingDefinition | undefined = findings[code];
  if (entry === undefined || own !== undefined) return own ?? sentence;
  const { headline } = entry;
  const template = typeof headline === 'string' ? headline : headline[severity === 'critical' ? 0 : 1];
  return template.replace('NODE', () => node);
}

/** `NodeUnreachable on master-1`. */
export function nameOf({ code, node }: Finding): string {
  return node === undefined ? code : `${code} on ${node}`;
}
