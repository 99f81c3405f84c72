import { type Document, type LineCounter, parseDocument } from 'yaml';

/**
 * The parser's default of 100 stops a fleet that shares one anchor. It still refuses nested aliases that expand
 * exponentially, because it multiplies their counts.
 */
const MAX_ALIASES = 50_000;

/** Parses the inventory's YAML, with merge keys (`<<: *anchor`). */
export function parseYaml(text: string, lineCounter?: LineCounter): Document {
  return parseDocument(text, { merge: true, prettyErrors: false, ...(lineCounter && { lineCounter }) });
}

/** Throws if an alias cannot be resolved. */
export function valuesOf(document: Document): unknown {
  return document.toJS({ maxAliasCount: MAX_ALIASES });
}
