import { isDeepStrictEqual } from 'node:util';
import { type Api, ApiError, create } from '../cluster/api/client.ts';
import type { Metadata } from '../cluster/api/objects.ts';
import type { Content } from './rules/revisions.ts';

export const NAMESPACE = 'openshift-etcd';
export const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`;

/** A ConfigMap or a Secret; a Secret's values are in base64. */
export interface DataObject {
  metadata: Metadata;
  type?: string;
  data?: Content;
}

export type DataKind = 'configmap' | 'secret';

export interface DesiredObject {
  kind: DataKind;
  name: string;
  data: Content;
  annotations?: Record<string, string>;
  labels?: Record<string, string>;
  type?: string;
}

export function pathOf(kind: DataKind, name = ''): string {
  return `/api/v1/namespaces/${NAMESPACE}/${kind}s${name && `/${name}`}`;
}

/** Creates the object or replaces its content. `before` is the last version read. */
export async function apply(api: Api, before: DataObject | undefined, desired: DesiredObject): Promise<void> {
  const { kind, name, data, annotations, labels, type } = desired;
  if (before && isCurrent(before, desired)) return;
  const metadata = {
    ...before?.metadata,
    name,
    namespace: NAMESPACE,
    annotations: { ...before?.metadata.annotations, ...annotations },
    labels: { ...before?.metadata.labels, ...labels },
  };
  const body = { apiVersion: 'v1', kind: KINDS[kind], metadata, data, ...(type ? { type } : {}) };
  // Sends the resourceVersion of `before`, so that a newer change is not overwritten.
  if (before) await api.send('PUT', pathOf(kind, name), body);
  else await create(api, pathOf(kind), body);
}

const KINDS = { configmap: 'ConfigMap', secret: 'Secret' } as const;

function isCurrent(before: DataObject, { data, annotations = {} }: DesiredObject): boolean {
  const same = Object.entries(annotations).every(
    ([key, value]) => before.metadata.annotations?.[key] === value,
  );
  return same && isDeepStrictEqual(before.data ?? {}, data);
}

/** Returns undefined if the object or its kind does not exist. */
export async function getIfAny<T>(api: Api, path: string): Promise<T | undefined> {
  try {
    return await api.get<T>(path);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}
