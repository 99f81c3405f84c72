import type { Manifest, Rule } from '../../../activities/access/own-names.ts';
import type { Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import { needsChange, type Step } from '../step.ts';
import { applyObject, foreignObjects, type ObjectChange, removeObject } from './objects.ts';

/** Groups changes for display: a role and its binding form one step. */
export function stepsForObjects(api: Kubernetes, changes: ObjectChange[]): Step[] {
  const groups = Map.groupBy(changes, ({ manifest }) => nameOf(manifest));
  return [...groups].map(([what, group]) => {
    const todo = group.filter(needsChange);
    const change = changeOf(group);
    return {
      where: 'cluster',
      what,
      change,
      details:
        change === 'left out'
          ? ['the namespace does not exist in the cluster']
          : group.flatMap(({ manifest }) => (manifest.rules ?? []).map(ruleText)),
      async apply() {
        for (const one of todo) {
          if (one.change === 'remove') await removeObject(api, one.manifest);
          else await applyObject(api, one.manifest);
        }
      },
    };
  });
}

/** Removes the objects that setup created. Keeps a namespace that contains other objects. */
export async function stepsForRemoval(api: Kubernetes, managed: Manifest[]): Promise<Step[]> {
  const spaces = managed.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name);
  const others = await Promise.all(spaces.map((name) => foreignObjects(api, name)));
  const isShared = new Map(spaces.map((name, index) => [name, (others[index] ?? []).length > 0]));
  const kept = others.flat();
  const changes = managed.map((manifest): ObjectChange => {
    const stays = manifest.kind === 'Namespace' && isShared.get(manifest.metadata.name);
    return { manifest, change: stays ? 'left out' : 'remove' };
  });
  const steps = stepsForObjects(api, changes);
  for (const step of steps)
    if (step.change === 'left out')
      step.details = [`contains objects not created by cpr: ${kept.join(', ')}`];
  return steps;
}

function changeOf(group: ObjectChange[]): Step['change'] {
  const all = new Set(group.map(({ change }) => change));
  const [first = 'already so'] = all;
  return all.size === 1 ? first : 'change';
}

const kindLabels: Record<string, string> = {
  Namespace: 'namespace',
  ServiceAccount: 'service account',
  ClusterRole: 'role',
  ClusterRoleBinding: 'role',
  Role: 'role',
  RoleBinding: 'role',
};

function nameOf({ kind, metadata: { name, namespace } }: Manifest): string {
  const place = namespace === undefined ? '' : ` in ${namespace}`;
  return `${kindLabels[kind]} ${name.replace(/^control-plane-recovery:/, '')}${place}`;
}

/** `get, list nodes`, `get secrets named etcd-all-certs, …`. */
function ruleText({ verbs, resources, resourceNames = [] }: Rule): string {
  const names = resourceNames.length > 0 ? ` named ${resourceNames.join(', ')}` : '';
  return `${verbs.join(', ')} ${resources.join(', ')}${names}`;
}
