import { parseDocument } from 'yaml';
import type { ObjectMeta } from '../../activities/connections/objects/objects.ts';

/** A Kubernetes object. Consumers validate all other fields. */
export interface KubernetesObject {
  kind?: string;
  metadata?: ObjectMeta;
}

/** How many times a malformed file is shortened and reparsed. */
const attempts = 20;

/**
 * Parses a file that contains a single object or a list. Throws if nothing is readable.
 *
 * An overwritten file can end with remnants of its longer first version, so the unparsable tail is dropped. A file that
 * ends mid-line is truncated; its last object is dropped, because missing fields would look like a cluster fault.
 */
export function objectsIn(text: string): KubernetesObject[] {
  const whole = withoutUnusedFields(text);
  const isTruncated = !whole.endsWith('\n');
  let rest = isTruncated ? whole.slice(0, whole.lastIndexOf('\n') + 1) : whole;
  for (let attempt = 0; attempt < attempts && rest !== ''; attempt += 1) {
    const document = parseDocument(rest, { prettyErrors: false, uniqueKeys: false, logLevel: 'silent' });
    const [error] = document.errors;
    if (!error) return objectsOf(document.toJS({ reviver: withoutNull }), isTruncated);
    rest = rest.slice(0, rest.lastIndexOf('\n', Math.min(error.pos[0], rest.length - 1) - 1) + 1);
  }
  throw new Error('the file is empty or not YAML');
}

/** The API server treats null fields as absent, and its lists never contain null items. */
function withoutNull(_: unknown, value: unknown): unknown {
  if (value === null) return undefined;
  // Null items have already become holes, which `filter` removes.
  return Array.isArray(value) ? value.filter(() => true) : value;
}

function objectsOf(value: unknown, isTruncated: boolean): KubernetesObject[] {
  if (!isObject(value)) throw new Error('the file contains no object');
  if (!value.kind?.endsWith('List')) return isTruncated ? [] : [value];
  const { items } = value as { items?: unknown };
  const objects = Array.isArray(items) ? items.filter(isObject) : [];
  // The items of some lists do not repeat their kind.
  for (const object of objects) object.kind ??= value.kind.slice(0, -'List'.length);
  return isTruncated ? objects.slice(0, -1) : objects;
}

function isObject(value: unknown): value is KubernetesObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Strips managed fields and node image lists, which make up most of the text and are not needed. */
function withoutUnusedFields(text: string): string {
  let skippedIndent = -1;
  const isKept = (line: string) => {
    const indent = line.search(/\S/);
    // List items have the same indentation as their key.
    if (skippedIndent >= 0 && (indent < 0 || indent > skippedIndent || line.startsWith('- ', skippedIndent)))
      return false;
    skippedIndent = /^ +(?:fieldsV1|images):$/.test(line) ? indent : -1;
    return skippedIndent < 0;
  };
  return text.split('\n').filter(isKept).join('\n');
}
