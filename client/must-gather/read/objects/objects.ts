import type { ObjectMeta } from '../../../../activities/connections/objects/objects.ts';
import type { Entry } from '../entry.ts';
import { chunksOf, type Parser } from '../text.ts';
import type { ItemSink } from './items.ts';
import { createJsonParser } from './json-items.ts';
import { createYamlParser } from './yaml-items.ts';

/** A Kubernetes object. Consumers validate all other fields. */
export interface KubernetesObject {
  kind?: string;
  metadata?: ObjectMeta;
}

/**
 * Streams the objects of a YAML or JSON file that contains one object or a list. Only one is in memory at a time. The
 * items of some lists have no `kind`. An empty file has no objects.
 *
 * If part of the file is unreadable, this throws after passing on all complete objects.
 */
export async function forEachObject(entry: Entry, use: (object: KubernetesObject) => void): Promise<void> {
  let problem: string | undefined;
  const sink: ItemSink = {
    item(value) {
      // Parsed strings are substrings, which would keep the whole source text in memory.
      if (isObject(value)) use(structuredClone(withoutNull(value)) as KubernetesObject);
      else if (value !== null) problem ??= 'the file contains something that is not an object';
    },
    skipped: (why) => void (problem ??= why),
  };
  let parser: Parser | undefined;
  for await (const chunk of chunksOf(entry)) {
    parser ??= parserFor(chunk, sink);
    parser?.write(chunk);
  }
  parser?.end();
  if (problem !== undefined) throw new Error(problem);
}

/** Undefined while the file has only white space. */
function parserFor(start: Buffer, sink: ItemSink): Parser | undefined {
  const first = /\S/.exec(start.toString('utf8'))?.[0];
  if (first === undefined) return undefined;
  return first === '{' || first === '[' ? createJsonParser(sink) : createYamlParser(sink);
}

/** The API server treats null fields as absent, and its lists never contain null items. */
function withoutNull(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((one) => one !== null).map(withoutNull);
  if (!isObject(value)) return value;
  const fields = Object.entries(value).filter(([, one]) => one !== null);
  return Object.fromEntries(fields.map(([key, one]) => [key, withoutNull(one)]));
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
