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

/** Detects a file whose single object is already loaded. Reparsing such files would dominate the run time. */
export function isAlreadyLoaded(objects: ObjectsByKind, text: string): boolean {
  const written = (pattern: RegExp) => pattern.exec(text)?.[1];
  const version = written(/^  resourceVersion: "(\d+)"$/m);
  const name = written(/^  name: (\S+)$/m);
  const ofKind = objects.get(written(/^kind: (\w+)$/m) ?? '');
  if (version === undefined || name === undefined || !ofKind) return false;
  const key = `${written(/^  namespace: (\S+)$/m) ?? ''}/${name}`;
  return ofKind.get(key)?.metadata?.resourceVersion === version;
}
