/** An object with its status. `path` is its collection's path. */
export interface PlatformObject {
  path: string;
  body: {
    apiVersion: string;
    kind: string;
    metadata: { name: string } & Record<string, unknown>;
    spec?: unknown;
    status?: unknown;
    /** For Secrets and ConfigMaps. */
    type?: string;
    data?: Record<string, string>;
  };
}

/** API path of a custom resource collection. */
export function collection(group: string, version: string, plural: string, namespace?: string): string {
  const scope = namespace === undefined ? '' : `namespaces/${namespace}/`;
  return `/apis/${group}/${version}/${scope}${plural}`;
}
