import { load, YAMLException } from 'js-yaml';
import { maxObjectBytes } from '../limits.ts';
import { createLineParser, type Parser } from '../text.ts';
import { type ItemSink, reasons } from './items.ts';

/** How many times a malformed file is shortened and reparsed. */
const attempts = 20;
/** `json` allows duplicate keys. The API server writes no aliases, and many of them would expand exponentially. */
const options = { json: true, maxAliases: 10 };

/**
 * Splits the `items` of a YAML list by indentation, and parses one at a time. An item counts only if something follows
 * it, because the missing fields of a truncated object would look like a cluster fault.
 */
export function createYamlParser(sink: ItemSink): Parser {
  let section: 'before items' | 'items' | 'after items' = 'before items';
  let text = createText();
  /** The indentation and dash that start an item. */
  let dash: string | undefined;
  let hasKind = false;
  let isTruncated = false;
  const flush = (parse: (text: string) => unknown) => {
    const whole = text.whole();
    text = createText();
    if (whole === undefined) return sink.skipped(reasons.tooLarge);
    if (whole.trim() === '') return;
    const value = parse(whole);
    if (value === undefined) sink.skipped('an object is not valid YAML');
    else sink.item(value);
  };
  const addToItems = (line: string) => {
    dash ??= /^ *-(?= |$)/.exec(line)?.[0];
    const isNextItem = dash !== undefined && line.startsWith(dash);
    const isNextKey = !isNextItem && /^[^\s#]/.test(line);
    if (isNextItem || isNextKey) flush(parseItem);
    if (isNextKey) section = 'after items';
    else if (dash !== undefined) text.add(line);
  };
  const lines = createLineParser((line, hasNewline) => {
    isTruncated = !hasNewline;
    if (section === 'items') return addToItems(line);
    if (section === 'after items') return;
    hasKind ||= line.startsWith('kind:');
    if (!line.startsWith('items:')) return text.add(line);
    section = 'items';
    text = createText();
    // `items: []`, or another list on one line.
    for (const item of inlineItems(line)) sink.item(item);
  }, maxObjectBytes + 1);
  return {
    write: lines.write,
    end() {
      lines.end();
      if (section === 'after items') return;
      // `oc` sorts keys, so `kind` follows the items of a complete list.
      if (isTruncated || (section === 'items' && !hasKind && dash !== undefined))
        sink.skipped(reasons.truncated);
      else flush(section === 'items' ? parseItem : parseWithoutLeftovers);
    },
  };
}

/** Collects the lines of one object, without managed fields and node image lists, which make up most of the text. */
function createText() {
  const lines: string[] = [];
  let length = 0;
  let skippedIndent = -1;
  return {
    add(line: string): void {
      if (skippedIndent >= 0) {
        const indent = line.search(/\S/);
        // List items have the same indentation as their key.
        if (indent < 0 || indent > skippedIndent || line.startsWith('- ', skippedIndent)) return;
      }
      skippedIndent = /^ +(?:fieldsV1|images):$/.test(line) ? line.search(/\S/) : -1;
      if (skippedIndent < 0 && (length += line.length + 1) <= maxObjectBytes) lines.push(line);
    },
    whole: () => (length > maxObjectBytes ? undefined : `${lines.join('\n')}\n`),
  };
}

function parseItem(text: string): unknown {
  try {
    return (load(text, options) as unknown[])[0];
  } catch {
    return undefined;
  }
}

function inlineItems(line: string): unknown[] {
  const items = parseItem(`- ${line.slice('items:'.length)}`);
  return Array.isArray(items) ? items : [];
}

/** An overwritten file can end with remnants of its longer first version, so the unparsable tail is dropped. */
function parseWithoutLeftovers(text: string): unknown {
  let rest = text;
  for (let attempt = 0; attempt < attempts && rest !== ''; attempt += 1) {
    try {
      return load(rest, options);
    } catch (error) {
      const position = (error instanceof YAMLException ? error.mark?.position : undefined) ?? rest.length;
      rest = rest.slice(0, rest.lastIndexOf('\n', Math.min(position, rest.length - 1) - 1) + 1);
    }
  }
  return undefined;
}
