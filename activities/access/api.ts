import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { isExpiringSoon, isTokenExpired, type OwnToken } from '../../domain/cluster/own-token.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { onPlatform } from '../../domain/platform/index.ts';
import { parsePem } from '../../lib/pem.ts';
import { canI, readUserInfo, type ResourceAttributes } from '../cluster/control-plane/read-permissions.ts';
import { readRemediators } from '../cluster/platform/observe-platform.ts';
import { isFailure, messageOf } from '../common/failure.ts';
import { verbatim } from '../common/redact.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { loadKubeconfig } from '../connections/api/kubeconfig.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { readOwnToken } from '../connections/api/own-token.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { readManifests } from './manifests.ts';
import { type Manifest, ownNamesOf, type Rule } from './own-names.ts';

const TIMEOUT_MS = 25_000;

/** The effect of each optional manifest being absent. Every recovery needs all other manifests. */
const optionalManifests: Record<string, string> = {
  '05-own-token.yaml': "the worker cannot renew cpr's own token",
  '11-observe-health.yaml': 'a diagnosis reports some checks as unknown',
  '21-node-certificates.yaml': 'NodeCertificates cannot create a plan',
  '25-own-request.yaml': 'KubeletAuthRecovery cannot create a manual CSR',
  '30-override-lease.yaml':
    'EtcdRecovery, EtcdQuorumRestore and MasterReplacement cannot set a temporary override if they need one',
  '40-etcd-observe.yaml':
    'EtcdRecovery cannot create a plan, and neither a restore nor a master replacement can finish',
  '41-etcd-recovery.yaml':
    'EtcdRecovery cannot renew certificates, and no runbook can pause MachineHealthChecks or NodeHealthChecks',
  'kubeadm/41-etcd-recovery.yaml': 'a recovery cannot pause NodeHealthChecks',
};
/** The manifests that an observe-only cluster needs; see deploy/rbac/README.md. */
const readOnlyManifests = /^(05-|10-|11-|15-|40-|pod-lane)/;
const MAX_SHOWN = 3;

/** Checks the worker's own kubeconfig: authentication, credential expiry and RBAC permissions. */
export async function checkApi(access: ClusterAccess): Promise<Check[]> {
  const { cluster, signal } = access;
  // Each call has its own timeout, but an unresponsive cluster is tried over several routes.
  const limited = { ...access, signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) };
  const credential = await checkCredential(cluster);
  try {
    return await withApi(limited, async (api) => [
      await checkIdentity(api, cluster.name),
      ...credential,
      ...(await checkPermissions(api, cluster)),
    ]);
  } catch (error) {
    signal.throwIfAborted();
    return [refusal(error, cluster.name), ...credential];
  }
}

async function checkIdentity(api: Kubernetes, cluster: string): Promise<Check> {
  const { username = '', groups = [] } = await readUserInfo(api);
  const user = verbatim(username, 120);
  if (groups.includes('system:masters'))
    return warning(
      'api',
      `The kubeconfig has admin credentials (${user})`,
      `\`cpr setup ${cluster}\` creates an account with only the permissions that recoveries need.`,
    );
  const detour = api.detour();
  if (detour)
    return warning(
      'api',
      `${api.server} does not respond; the API is reached through ${detour.master}`,
      'Check the load balancer and the network path from the worker. Recoveries still work.',
    );
  return good('api', `API: ${api.server}, as ${user}`);
}

function refusal(error: unknown, cluster: string): Check {
  const why = `API: ${messageOf(error)}`;
  if (isFailure(error, 'ApiForbidden'))
    return wrong('api', why, `\`cpr setup ${cluster}\` creates a new credential for the worker.`);
  return wrong('api', why, 'Check the kubeconfig on the worker and the network path to the API.');
}

type Validity = Pick<OwnToken, 'from' | 'until'>;

/** Checks when the kubeconfig's credential expires. Returns no check if it never expires or is renewed externally. */
export async function checkCredential({ name, api }: ClusterConnection): Promise<Check[]> {
  const token = await readOwnToken(api);
  const validity = token ?? certificateValidity(api);
  if (!validity) return [];
  const what = `The worker's ${token ? 'token' : 'client certificate'}`;
  const end = validity.until.replace(/:\d\d\.\d+Z$/, 'Z');
  const why = token ? "The worker's log shows why it was not renewed. " : '';
  const remedy = `${why}\`cpr setup ${name}\` creates a new one.`;
  const now = new Date().toISOString();
  if (isTokenExpired(validity, now)) return [wrong('credential', `${what} expired at ${end}`, remedy)];
  if (isExpiringSoon(validity, now)) return [warning('credential', `${what} expires at ${end}`, remedy)];
  return [good('credential', `${what} is valid until ${end}`)];
}

/**
 * Returns the validity period of the kubeconfig's client certificate. Errors are ignored, because the API check reports
 * an unreadable file.
 */
function certificateValidity({ kubeconfig, context }: ClusterConnection['api']): Validity | undefined {
  try {
    const { certData, certFile } = loadKubeconfig(kubeconfig, context).getCurrentUser() ?? {};
    const pem = certData ? Buffer.from(certData, 'base64') : certFile && readFileSync(certFile);
    const certificate = pem && parsePem(pem);
    if (!certificate) return undefined;
    const { validFromDate, validToDate } = certificate;
    return { from: validFromDate.toISOString(), until: validToDate.toISOString() };
  } catch {
    return undefined;
  }
}

interface Permission {
  /** The file in deploy/rbac/ that grants the permission. */
  file: string;
  attributes: ResourceAttributes;
}

/** Compares the worker's actual permissions with those in deploy/rbac/. Access reviews create no objects. */
async function checkPermissions(api: Kubernetes, cluster: ClusterConnection): Promise<Check[]> {
  const masters = Object.keys(cluster.masters);
  const remediators = await readRemediators(api, masters, cluster).catch(() => []);
  const own = ownNamesOf(
    masters,
    remediators.filter(({ coversMasters }) => coversMasters),
  );
  const manifests = readManifests(own, { pods: cluster.nodeAccess === 'pod', ...onPlatform(cluster) });
  const permissions = [...manifests]
    .filter(([file]) => cluster.policy.approvals !== 'none' || readOnlyManifests.test(basename(file)))
    .flatMap(([file, objects]) => objects.flatMap((manifest) => permissionsOf(manifest, file)));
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
  const consequence = optionalManifests[file] ?? optionalManifests[basename(file)];
  const remedy = `\`cpr setup ${cluster}\` applies the missing permissions: deploy/rbac/${file}, with this cluster's names.`;
  const what = `No permission to ${shown}${more}`;
  return consequence === undefined
    ? wrong(name, what, remedy)
    : warning(name, `${what}; ${consequence}`, remedy);
}

function describePermission({ attributes }: Permission): string {
  const { verb, resource, subresource, name, namespace } = attributes;
  const what = [resource, subresource, name].filter(Boolean).join('/');
  const scope = namespace === undefined ? '' : ` in ${namespace}`;
  return `${verb} ${what}${scope}`;
}

function permissionsOf({ metadata: { namespace }, rules = [] }: Manifest, file: string): Permission[] {
  const scope = namespace === undefined ? {} : { namespace };
  return rules.flatMap((rule) =>
    objectsOf(rule).flatMap((object) =>
      rule.verbs.map((verb) => ({ file, attributes: Object.assign({ verb }, scope, object) })),
    ),
  );
}

/** One entry per resource type, or per object if the rule has `resourceNames`. */
function objectsOf({ apiGroups, resources, resourceNames }: Rule) {
  return apiGroups.flatMap((group) =>
    resources.flatMap((written) => {
      const [resource = '', subresource] = written.split('/');
      const kind = { group, resource, ...ifDefined({ subresource }) };
      return resourceNames?.map((name) => Object.assign({ name }, kind)) ?? [kind];
    }),
  );
}
