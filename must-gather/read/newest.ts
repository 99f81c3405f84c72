import { maxObjectsPerKind } from './limits.ts';
import type { KubernetesObject } from './objects.ts';

/** By kind, then by namespace and name. */
export type ObjectsByKind = Map<string, Map<string, KubernetesObject>>;

/** The same object can appear in a list, in its own file, and in another image's output. */
export function keepNewest(objects: ObjectsByKind, object: KubernetesObject): void {
  const { kind } = object;
  const key = keyOf(object);
  if (typeof kind !== 'string' || key === undefined) return;
  const ofKind = objects.get(kind) ?? new Map<string, KubernetesObject>();
  objects.set(kind, ofKind);
  const other = ofKind.get(key);
  if (!other && ofKind.size >= maxObjectsPerKind)
    throw new Error(`only the first ${maxObjectsPerKind} objects of kind ${kind} were read`);
  if (!other || versionOf(object) > versionOf(other)) ofKind.set(key, object);
}

function keyOf({ metadata }: KubernetesObject): string | undefined {
  const { name, namespace = '' } = metadata ?? {};
  return typeof name === 'string' && typeof namespace === 'string' ? `${namespace}/${name}` : undefined;
}

function versionOf({ metadata }: KubernetesObject): bigint {
  const written = String(metadata?.resourceVersion);
  return /^\d{1,30}$/.test(written) ? BigInt(written) : 0n;
}
