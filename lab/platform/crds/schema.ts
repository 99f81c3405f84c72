/** Part of a CustomResourceDefinition's OpenAPI v3 schema. */
export type Schema = Record<string, unknown>;

export interface Kind {
  group: string;
  version: string;
  kind: string;
  plural: string;
  /** For `oc get`: co, mcp, mhc. */
  shortName?: string;
  scope: 'Cluster' | 'Namespaced';
  /** `oc get` columns, as in the real CRD: a JSON path for each column. */
  columns?: Record<string, string>;
  spec: Schema;
  status: Schema;
  /** False if the real CRD has none, so that a regular update also writes the status. Default: true. */
  statusSubresource?: boolean;
}

export const text: Schema = { type: 'string' };
export const time: Schema = { type: 'string', format: 'date-time' };
export const integer: Schema = { type: 'integer', format: 'int32' };
export const long: Schema = { type: 'integer', format: 'int64' };
export const flag: Schema = { type: 'boolean' };
export const integerOrText: Schema = { 'x-kubernetes-int-or-string': true };
/** An object whose fields are all preserved. */
export const anything: Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

/** An object with these fields; the API server drops all others, as in the real platform. */
export function fields(properties: Record<string, Schema>, ...required: string[]): Schema {
  return { type: 'object', properties, ...(required.length > 0 ? { required } : {}) };
}

export function oneOf(...values: string[]): Schema {
  return { type: 'string', enum: values };
}

export function list(items: Schema): Schema {
  return { type: 'array', items };
}

/** A list whose entries are identified by `keys`, so that server-side apply can merge it. */
export function listBy(keys: readonly string[], items: Schema): Schema {
  return {
    type: 'array',
    items: { ...items, required: [...keys] },
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': [...keys],
  };
}

export function nullable(schema: Schema): Schema {
  return { ...schema, nullable: true };
}

export const conditions = listBy(
  ['type'],
  fields({ type: text, status: text, reason: text, message: text, lastTransitionTime: time }),
);

export function statusOf(condition: string): string {
  return `.status.conditions[?(@.type=="${condition}")].status`;
}

/** The CustomResourceDefinition of a kind. */
export function definition(kind: Kind): Record<string, unknown> {
  const { group, version, plural, shortName, scope, columns = {}, spec, status } = kind;
  const names = {
    kind: kind.kind,
    listKind: `${kind.kind}List`,
    plural,
    singular: kind.kind.toLowerCase(),
    ...(shortName === undefined ? {} : { shortNames: [shortName] }),
  };
  const schema = fields({ apiVersion: text, kind: text, metadata: { type: 'object' }, spec, status });
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope,
      names,
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          additionalPrinterColumns: Object.entries(columns).map(([name, jsonPath]) => ({
            name,
            jsonPath,
            type: 'string',
          })),
          schema: { openAPIV3Schema: schema },
          ...(kind.statusSubresource === false ? {} : { subresources: { status: {} } }),
        },
      ],
    },
  };
}
