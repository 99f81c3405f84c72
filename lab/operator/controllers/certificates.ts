import { etcdRequest } from '../../cluster/certificates/cluster-pki.ts';
import { issue, type KeyPair, loadSigner, type Signer } from '../../cluster/certificates/issue.ts';
import { certificateAnnotations, tlsData } from '../../platform/objects/etcd-installation.ts';
import { checkQuorumGuard, type Operator, type Sync } from '../context.ts';
import { apply, type DataObject } from '../objects.ts';
import {
  allCertsKeysOf,
  HOSTNAMES,
  hostnamesOf,
  mayRenew,
  NODE_CERTIFICATES,
  renewalReason,
} from '../rules/certificates.ts';
import { type Content, sharedRevision } from '../rules/revisions.ts';
import type { Master } from '../rules/types.ts';
import type { View } from '../view.ts';

const TYPE = 'EtcdCertSignerControllerDegraded';
const SOURCE = 'etcd-cert-signer-controller';
type Kind = (typeof NODE_CERTIFICATES)[number];

/**
 * EtcdCertSignerController: three secrets per node, and their copies in `etcd-all-certs`, which the pods use. Newer
 * releases skip this during a rollout; 4.16 skips it while the quorum guard is blocking.
 */
export const syncCertificates: Sync = async (view, operator) => {
  const { ownStatus, profile } = operator;
  const guard = checkQuorumGuard('certificates', view, operator);
  if (guard === undefined) return;
  if (guard !== 'open') {
    const message = `EtcdCertSignerController can't evaluate whether quorum is safe: ${guard.why}`;
    return ownStatus.report({ type: TYPE, status: 'True', reason: 'Error', message });
  }
  const allowed = mayRenew({
    waitsForStableRevision: profile.waitsForStableRevision,
    sharedRevision: sharedRevision(ownStatus.nodes()),
    allCertsKeys: keysOf(view.object('secret', 'etcd-all-certs')),
    masters: view.masters.map(({ name }) => name),
    hasBundles: view.object('configmap', 'etcd-all-bundles') !== undefined,
  });
  if (allowed !== true) return logOnce(operator, allowed);
  logOnce(operator, '');
  ownStatus.report({ type: TYPE, status: 'False', reason: 'AsExpected' });
  const signers = await ensureSigners(view, operator);
  // Never copy old certificates: once `etcd-all-certs` has all keys again, nothing would be renewed.
  if (await ensureNodeCertificates(view, operator, signers)) await ensureAllCertificates(view, operator);
};

const lastLogged = new WeakMap<Operator, string>();

/** Otherwise the same line would be logged every second. */
function logOnce(operator: Operator, line: string): void {
  if (lastLogged.get(operator) !== line && line) operator.log(line);
  lastLogged.set(operator, line);
}

interface Signers {
  etcd: Signer;
  metrics: Signer;
}

async function ensureSigners(view: View, operator: Operator): Promise<Signers> {
  const etcd = await readSigner(view, 'etcd-signer');
  const metrics = await readSigner(view, 'etcd-metric-signer');
  const bundles: Record<string, Content> = {
    'etcd-ca-bundle': { 'ca-bundle.crt': etcd.cert },
    'etcd-metrics-ca-bundle': { 'ca-bundle.crt': metrics.cert },
    'etcd-all-bundles': { 'server-ca-bundle.crt': etcd.cert, 'metrics-ca-bundle.crt': metrics.cert },
  };
  for (const [name, data] of Object.entries(bundles)) {
    await apply(operator.api, view.object('configmap', name), { kind: 'configmap', name, data });
  }
  return { etcd, metrics };
}

/** The installation creates the signer. Never regenerate it: a new signer would lock out every member. */
function readSigner(view: View, name: string): Promise<Signer> {
  const secret = view.object('secret', name);
  if (!secret) throw new Error(`secrets "${name}" not found`);
  return loadSigner(pairOf(secret));
}

/** True if all certificates were already current. New certificates appear in the next view. */
async function ensureNodeCertificates(view: View, operator: Operator, signers: Signers): Promise<boolean> {
  const { due, profile, record } = operator;
  const stale = view.masters.flatMap((master) =>
    NODE_CERTIFICATES.flatMap((kind) => {
      const before = view.object('secret', `${kind}-${master.name}`);
      const reason = renewalReason(before?.metadata.annotations, hostnamesOf(master.address), new Date());
      return reason === undefined ? [] : [{ kind, master, before, reason }];
    }),
  );
  const need =
    stale.map(({ kind, master, reason }) => `${kind} ${master.name} ${reason}`).join('\n') || undefined;
  const first = view.object('secret', 'etcd-all-certs') === undefined;
  if (!due('certificates', need, first ? 0 : profile.lag.secrets)) return need === undefined;
  for (const { kind, master, before, reason } of stale) {
    const name = `${kind}-${master.name}`;
    record(
      SOURCE,
      'TargetUpdateRequired',
      `"${name}" in "openshift-etcd" requires a new target cert/key pair: ${reason}`,
    );
    const signer = kind === 'etcd-serving-metrics' ? signers.metrics : signers.etcd;
    await writeCertificate(operator, before, kind, master, signer);
    record(SOURCE, 'SecretUpdated', `Updated Secret/${name} -n openshift-etcd because it changed`);
  }
  return false;
}

async function writeCertificate(
  { api }: Operator,
  before: DataObject | undefined,
  kind: Kind,
  { name, address }: Master,
  signer: Signer,
): Promise<void> {
  const hostnames = hostnamesOf(address);
  const pair = await issue(signer, etcdRequest(kind, hostnames));
  await apply(api, before, {
    kind: 'secret',
    name: `${kind}-${name}`,
    type: 'kubernetes.io/tls',
    data: tlsData(pair),
    labels: { 'auth.openshift.io/managed-certificate-type': 'target' },
    annotations: { [HOSTNAMES]: hostnames.join(','), ...certificateAnnotations(pair) },
  });
}

/** A single secret, so that several new certificates trigger only one revision. */
async function ensureAllCertificates(view: View, operator: Operator): Promise<void> {
  const { api, due, profile } = operator;
  const data: Record<string, string> = {};
  for (const { name } of view.masters) {
    for (const key of allCertsKeysOf(name)) {
      const secret = view.object('secret', key.slice(0, key.lastIndexOf('.')));
      const value = secret?.data?.[key.endsWith('.crt') ? 'tls.crt' : 'tls.key'];
      // New secrets appear in the next view.
      if (value === undefined) return;
      data[key] = value;
    }
  }
  const before = view.object('secret', 'etcd-all-certs');
  const isCurrent = before && Object.entries(data).every(([key, value]) => before.data?.[key] === value);
  const need = isCurrent ? undefined : JSON.stringify(data);
  if (!due('etcd-all-certs', need, before ? profile.lag.allCerts : 0)) return;
  const annotations = { 'openshift.io/owning-component': 'Etcd' };
  await apply(api, before, { kind: 'secret', name: 'etcd-all-certs', data, annotations, type: 'Opaque' });
  operator.record(
    SOURCE,
    'SecretUpdated',
    'Updated Secret/etcd-all-certs -n openshift-etcd because it changed',
  );
}

function keysOf(object: DataObject | undefined): string[] | undefined {
  return object && Object.keys(object.data ?? {});
}

function pairOf({ data = {} }: DataObject): KeyPair {
  return { cert: decode(data['tls.crt'] ?? ''), key: decode(data['tls.key'] ?? '') };
}

function decode(base64: string): string {
  return Buffer.from(base64, 'base64').toString('utf8');
}
