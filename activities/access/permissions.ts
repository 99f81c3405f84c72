import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { canI } from '../cluster/read-permissions.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { readRemediators } from '../platform/observe-platform.ts';
import { grantedPermissions, type Permission } from './granted-permissions.ts';
import { ownNamesOf } from './own-names.ts';

/** The effect of each optional manifest being absent. Every recovery needs all other manifests. */
const optionalManifests: Record<string, string> = {
  '05-own-token.yaml': "the worker cannot renew cpr's own token",
  '21-node-certificates.yaml': 'NodeCertificates cannot create a plan',
  '25-own-request.yaml': 'KubeletAuthRecovery cannot create a manual CSR',
  '30-override-lease.yaml': 'EtcdRecovery cannot set a temporary override if it needs one',
  '40-etcd-observe.yaml': 'EtcdRecovery cannot create a plan',
  '41-etcd-recovery.yaml': 'EtcdRecovery cannot renew certificates or pause health checks',
};
const MAX_SHOWN = 3;

/** Compares the worker's actual permissions with those in deploy/rbac/. Access reviews create no objects. */
export async function checkPermissions(api: Kubernetes, cluster: ClusterConnection): Promise<Check[]> {
  const masters = Object.keys(cluster.masters);
  const remediators = await readRemediators(api, masters).catch(() => []);
  const own = ownNamesOf(
    masters,
    remediators.filter(({ coversMasters }) => coversMasters),
  );
  const permissions = grantedPermissions(own, {
    pods: cluster.nodeAccess === 'pod',
    acts: cluster.policy.approvals !== 'none',
  });
  const allowed = await Promise.all(permissions.map(({ attributes }) => canI(api, attributes)));
  const missing = Map.groupBy(
    permissions.filter((_, index) => !allowed[index]),
    ({ file }) => file,
  );
  if (missing.size === 0)
    return [good('rights', `RBAC: all ${permissions.length} permissions in deploy/rbac/ are granted`)];
  return [...missing].map(([file, lacking]) => checkOf(file, lacking, cluster.name));
}

function checkOf(file: string, lacking: Permission[], cluster: string): Check {
  const name = `rights/${file}`;
  const shown = lacking.slice(0, MAX_SHOWN).map(describePermission).join(', ');
  const more = lacking.length > MAX_SHOWN ? ` and ${lacking.length - MAX_SHOWN} more` : '';
  const consequence = optionalManifests[file];
  const remedy = `\`cpr setup ${cluster}\` applies the missing permissions: deploy/rbac/${file}, with this cluster's names.`;
  const what = `No permission to ${shown}${more}`;
  return consequence === undefined
    ? wrong(name, what, remedy)
    : warning(name, `${what}; ${consequence}`, remedy);
}

function describePermission({ attributes }: Permission): string {
  const { verb, resource, subresource, name, namespace } = attributes;
  const what = [resource, subresource, name].filter(Boolean).join('/');
  return `${verb} ${what}${namespace === undefined ? '' : ` in ${namespace}`}`;
}
