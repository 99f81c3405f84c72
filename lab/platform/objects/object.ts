import type { Metadata } from '../../cluster/api/objects.ts';
import type { LabSettings } from '../../settings.ts';
import { kinds } from '../crds/index.ts';
import type { Kind } from '../crds/schema.ts';

/** An object with its status. `path` is its collection's path. */
export interface PlatformObject {
  path: string;
  body: {
    apiVersion: string;
    kind: string;
    metadata: Metadata & { finalizers?: string[] };
    spec?: unknown;
    status?: unknown;
    /** For Secrets and ConfigMaps. */
    type?: string;
    data?: Record<string, string>;
  };
}

/** API path of the collection of one of the platform's kinds. */
export function collection(kind: string, namespace?: string): string {
  const { group, version, plural } = kindNamed(kind);
  const scope = namespace === undefined ? '' : `namespaces/${namespace}/`;
  return `/apis/${group}/${version}/${scope}${plural}`;
}

/** An object of one of the platform's kinds, with the path and API version from its CRD. */
export function customObject(
  kind: string,
  body: Omit<PlatformObject['body'], 'apiVersion' | 'kind'>,
): PlatformObject {
  const { group, version } = kindNamed(kind);
  const path = collection(kind, body.metadata.namespace);
  return { path, body: { apiVersion: `${group}/${version}`, kind, ...body } };
}

function kindNamed(name: string): Kind {
  const found = kinds.find(({ kind }) => kind === name);
  if (!found) throw new Error(`The platform has no kind ${name}.`);
  return found;
}

/** What the objects of a new cluster depend on. */
export interface Cluster {
  settings: LabSettings;
  masters: readonly string[];
}
