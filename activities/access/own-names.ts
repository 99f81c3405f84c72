import { parseAllDocuments } from 'yaml';
import { certificateSecrets } from '../../domain/cluster/etcd/names.ts';
import type { Remediator } from '../../domain/cluster/platform-view.ts';

/** The cluster-specific object names that roles list in `resourceNames`. */
export interface OwnNames {
  masters: string[];
  machineHealthChecks: string[];
  nodeHealthChecks: string[];
}

export interface Rule {
  apiGroups: string[];
  resources: string[];
  resourceNames?: string[];
  verbs: string[];
}

/** An object in deploy/rbac. */
export interface Manifest {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string> };
  rules?: Rule[];
  roleRef?: { name: string };
}

/** The examples in deploy/rbac. */
export const exampleNames: OwnNames = {
  masters: ['master-0', 'master-1', 'master-2'],
  machineHealthChecks: ['control-plane'],
  nodeHealthChecks: ['control-plane'],
};
const exampleSecrets = exampleNames.masters.flatMap(certificateSecrets);

/** `healthChecks`: the health checks that might remediate masters. */
export function ownNamesOf(
  masters: string[],
  healthChecks: readonly Pick<Remediator, 'kind' | 'name'>[],
): OwnNames {
  const named = (wanted: Remediator['kind']) =>
    healthChecks.flatMap(({ kind, name }) => (kind === wanted ? name : []));
  return {
    masters,
    machineHealthChecks: named('MachineHealthCheck'),
    nodeHealthChecks: named('NodeHealthCheck'),
  };
}

/**
 * Replaces the example names in a manifest file with the cluster's own. A role left without names is omitted with its
 * binding, because a rule without names would apply to every object of the kind. Throws for an invalid name.
 */
export function ownManifests(text: string, own: OwnNames): Manifest[] {
  for (const name of Object.values(own).flat())
    if (!/^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(name))
      throw new Error(`'${name}' is not a valid object name`);
  if (own.masters.length === 0) throw new Error('the RBAC roles require the master names');
  const filled = parseAllDocuments(text).map((document) => fill(document.toJS() as Manifest, own));
  const omitted = new Set(filled.filter(isEmptied).map(({ metadata }) => metadata.name));
  return filled.filter(({ metadata, roleRef }) => !omitted.has(roleRef?.name ?? metadata.name));
}

function fill(manifest: Manifest, own: OwnNames): Manifest {
  if (!manifest.rules) return manifest;
  return { ...manifest, rules: manifest.rules.map((rule) => fillRule(rule, own)) };
}

function fillRule(rule: Rule, own: OwnNames): Rule {
  const { resources, resourceNames } = rule;
  if (!resourceNames) return rule;
  if (resources.includes('machinehealthchecks')) return { ...rule, resourceNames: own.machineHealthChecks };
  if (resources.includes('nodehealthchecks')) return { ...rule, resourceNames: own.nodeHealthChecks };
  if (resources.includes('pods/log')) {
    // A mirror pod is named after its static pod and its node.
    const staticPod = resourceNames[0]?.replace(/-master-0$/, '');
    return { ...rule, resourceNames: own.masters.map((name) => `${staticPod}-${name}`) };
  }
  if (!resourceNames.some((name) => exampleSecrets.includes(name))) return rule;
  const others = resourceNames.filter((name) => !exampleSecrets.includes(name));
  return { ...rule, resourceNames: [...others, ...own.masters.flatMap(certificateSecrets)] };
}

function isEmptied({ rules = [] }: Manifest): boolean {
  return rules.some(({ resourceNames }) => resourceNames?.length === 0);
}
