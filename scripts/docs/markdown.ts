/** Returns the new content of a region, given its current content. */
export type Region = (current: string) => string;

const END = '<!-- end generated -->';
/** Stops at any comment, so that a missing end marker cannot swallow the text up to the next region. */
const REGION = /^<!-- generated: (.+) -->\n((?:(?!<!--).*\n)*)<!-- end generated -->$/gm;

/** Throws unless the page has exactly these regions. */
export function fillRegions(page: string, regions: Record<string, Region>): string {
  const found = [...page.matchAll(REGION)].map(([, name = '']) => name);
  requireSame(found, Object.keys(regions), (name) => `the lines ${startMarker(name)} and ${END}`);
  return page.replaceAll(REGION, (_, name: string, current: string) =>
    [startMarker(name), regions[name]!(current), END].join('\n'),
  );
}

function startMarker(name: string): string {
  return `<!-- generated: ${name} -->`;
}

/** Throws an error that says what to add to the page and what to remove from it. */
export function requireSame(
  documented: readonly string[],
  defined: readonly string[],
  describe: (name: string) => string,
): void {
  const missing = defined.filter((name) => !documented.includes(name));
  const extra = documented.filter((name, at) => !defined.includes(name) || documented.indexOf(name) < at);
  const fixes = [
    ...missing.map((name) => `add ${describe(name)}`),
    ...extra.map((name) => `remove ${describe(name)}`),
  ];
  if (fixes.length > 0) throw new Error(fixes.join('; '));
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [row(header), `|${'---|'.repeat(header.length)}`, ...rows.map(row)].join('\n');
}

function row(cells: readonly string[]): string {
  // `cpr explain` splits a row at every bar, even an escaped one.
  const invalid = cells.find((cell) => /[|\n]/.test(cell));
  if (invalid !== undefined) throw new Error(`a table cell cannot contain | or a line break: ${invalid}`);
  return `|${cells.map((cell) => (cell === '' ? ' ' : ` ${cell} `)).join('|')}|`;
}

export function parseTable(text: string): { header: string[]; rows: string[][] } {
  const [header = [], , ...rows] = text.trim().split('\n').map(cellsOf);
  return { header, rows };
}

function cellsOf(line: string): string[] {
  const cells = line.split('|').slice(1, -1);
  return cells.map((cell) => cell.trim());
}

export function code(text: string): string {
  return `\`${text}\``;
}

/** Puts words with a `<placeholder>` in code style, because GitHub would drop it as an HTML tag. */
export function fromPlainText(text: string): string {
  return text.replaceAll(/`[^`]*`|[\w./-]*(?:<[\w-]+>[\w./-]*)+/g, (part) =>
    part.startsWith('`') ? part : code(part),
  );
}
