import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { platformOf } from '../../domain/platform/index.ts';
import type { OnPlatform, PlatformName } from '../../domain/platform/platform.ts';
import { type Manifest, ownManifests, type OwnNames } from './own-names.ts';

const directory = join(import.meta.dirname, '../../deploy/rbac');

/** The files in deploy/rbac/ that each platform needs, in the order to apply them. */
const manifestFiles: Record<PlatformName, readonly string[]> = {
  openshift: [
    '00-identity.yaml',
    '05-own-token.yaml',
    '10-observe.yaml',
    '11-observe-health.yaml',
    '15-observe-platform.yaml',
    '20-kubelet-auth-recovery.yaml',
    '21-node-certificates.yaml',
    '25-own-request.yaml',
    '30-override-lease.yaml',
    '40-etcd-observe.yaml',
    '41-etcd-recovery.yaml',
  ],
  kubeadm: [
    '00-identity.yaml',
    '05-own-token.yaml',
    '10-observe.yaml',
    'kubeadm/11-observe-health.yaml',
    'kubeadm/15-observe-platform.yaml',
    'kubeadm/20-kubelet-auth-recovery.yaml',
    '21-node-certificates.yaml',
    '25-own-request.yaml',
    'kubeadm/41-etcd-recovery.yaml',
  ],
};

/** A platform's objects by file, with the cluster's names filled in. `pods`: include the pod transport's. */
export function readManifests(
  own: OwnNames,
  { pods, ...on }: { pods: boolean } & OnPlatform,
): Map<string, Manifest[]> {
  const { name, hasOperators } = platformOf(on);
  const files = [...manifestFiles[name], ...(pods ? ['pod-lane/pod-lane.yaml'] : [])];
  return new Map(
    files.map((file) => {
      const manifests = ownManifests(readFileSync(join(directory, file), 'utf8'), own);
      return [file, hasOperators ? manifests : manifests.map(withoutOpenShiftRules)];
    }),
  );
}

/** The pod transport has one file for all platforms. */
function withoutOpenShiftRules(manifest: Manifest): Manifest {
  const rules = manifest.rules?.filter(
    ({ apiGroups }) => !apiGroups.some((one) => one.endsWith('.openshift.io')),
  );
  return rules ? { ...manifest, rules } : manifest;
}
