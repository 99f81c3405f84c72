import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OnPlatform } from '../../domain/platform/platform.ts';
import { accessOn } from '../cluster/platform/platforms.ts';
import { type Manifest, ownManifests, type OwnNames } from './own-names.ts';

const directory = join(import.meta.dirname, '../../deploy/rbac');

/**
 * Returns a platform's RBAC objects by file, with the cluster's names filled in. With `pods`, the objects for the pod
 * transport are included.
 */
export function readManifests(
  own: OwnNames,
  { pods, ...on }: { pods: boolean } & OnPlatform,
): Map<string, Manifest[]> {
  const { roleFiles, missingApiGroups } = accessOn(on);
  const files = [...roleFiles, ...(pods ? ['pod-lane/pod-lane.yaml'] : [])];
  return new Map(
    files.map((file) => {
      const manifests = ownManifests(readFileSync(join(directory, file), 'utf8'), own);
      return [file, manifests.map((one) => withoutRules(one, missingApiGroups))];
    }),
  );
}

/**
 * Removes the rules for API groups that the platform lacks. This is needed because all platforms share one manifest
 * file for the pod transport.
 */
function withoutRules(manifest: Manifest, groups: string[]): Manifest {
  const rules = manifest.rules?.filter(({ apiGroups }) => !apiGroups.some((one) => groups.includes(one)));
  return rules ? { ...manifest, rules } : manifest;
}
