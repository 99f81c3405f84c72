import type { Attributes } from '../cluster/read-powers.ts';
import { readManifests } from './manifests.ts';
import type { Manifest, OwnNames, Rule } from './own-names.ts';

export interface Right {
  /** The file in deploy/rbac/ that grants the permission. */
  file: string;
  asked: Attributes;
}

/** The manifests that an observe-only cluster needs; see deploy/rbac/README.md. */
const forLooks = /^(05-|10-|15-|40-|pod-lane\/)/;

/** Every permission that the manifests grant. `acts`: cpr may change the cluster, not only observe it. */
export function grantedRights(own: OwnNames, { pods, acts }: { pods: boolean; acts: boolean }): Right[] {
  return [...readManifests(own, { pods })].flatMap(([file, manifests]) =>
    acts || forLooks.test(file) ? manifests.flatMap((manifest) => rightsOf(manifest, file)) : [],
  );
}

function rightsOf({ metadata: { namespace }, rules = [] }: Manifest, file: string): Right[] {
  const place = namespace === undefined ? {} : { namespace };
  return rules.flatMap((rule) =>
    objectsOf(rule).flatMap((object) =>
      rule.verbs.map((verb) => ({ file, asked: Object.assign({ verb }, place, object) })),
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
