import type { ResourceAttributes } from '../cluster/read-permissions.ts';
import { readManifests } from './manifests.ts';
import type { Manifest, OwnNames, Rule } from './own-names.ts';

export interface Permission {
  /** The file in deploy/rbac/ that grants the permission. */
  file: string;
  attributes: ResourceAttributes;
}

/** The manifests that an observe-only cluster needs; see deploy/rbac/README.md. */
const readOnlyManifests = /^(05-|10-|15-|40-|pod-lane\/)/;

/** Every permission that the manifests grant. `acts`: cpr may change the cluster, not only observe it. */
export function grantedPermissions(
  own: OwnNames,
  { pods, acts }: { pods: boolean; acts: boolean },
): Permission[] {
  return [...readManifests(own, { pods })].flatMap(([file, manifests]) =>
    acts || readOnlyManifests.test(file)
      ? manifests.flatMap((manifest) => permissionsOf(manifest, file))
      : [],
  );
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
      const kind = { group, resource, ...(subresource === undefined ? {} : { subresource }) };
      return resourceNames?.map((name) => Object.assign({ name }, kind)) ?? [kind];
    }),
  );
}
