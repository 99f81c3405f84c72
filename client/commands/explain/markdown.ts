import { PAGE_WIDTH, type Style, wrapKeepingCode } from '../../render/text.ts';

/** Returns the plain-text replacement for a link that follows `before`, or undefined to keep only the link text. */
type Link = (target: string, linkText: string, before: string) => string | undefined;

/** Renders the Markdown of the project's own pages for a terminal. Other Markdown may not work. */
export function renderMarkdown(text: string, link: Link, style: Style): string {
  const blocks: string[] = [];
  const lines = unindentFences(text.replaceAll('\r', '')).split('\n');
  while (lines.length > 0) {
    const block = takeBlock(lines);
    if (block.length > 0) blocks.push(renderBlock(block, link, style));
  }
  return blocks.join('\n\n');
}

/** Code in a list item is indented, and must not be wrapped like the item's text. */
function unindentFences(text: string): string {
  return text.replaceAll(/^( +)```.*?^\1```$/gms, (block, indent: string) =>
    `\n${block}`.replaceAll(`\n${indent}`, '\n'),
  );
}

/** Removes and returns the next block: a heading, fenced code, or the lines up to a blank line. */
function takeBlock(lines: string[]): string[] {
  const [first = ''] = lines;
  const isEnd = first.startsWith('```')
    ? (line: string) => line.startsWith('```')
    : (line: string) => line.trim() === '' || line.startsWith('#');
  const isAlone = first.startsWith('#') || first.trim() === '';
  const end = isAlone ? 0 : lines.findIndex((line, index) => index > 0 && isEnd(line));
  const taken = lines.splice(0, end === -1 ? lines.length : Math.max(1, end));
  if (!first.startsWith('```')) return taken.filter((line) => line.trim() !== '');
  lines.shift();
  return taken;
}

function renderBlock(block: string[], link: Link, style: Style): string {
  const [first = ''] = block;
  if (first.startsWith('```')) return renderCode(block.slice(1));
  if (first.startsWith('    ')) return block.join('\n');
  if (first.startsWith('#')) return style.bold(first.replace(/^#+ /, ''));
  if (first.startsWith('|'))
    return renderTable(
      block.map((line) => cellsOf(line, link)),
      style,
    );
  return itemsOf(block)
    .map((item) => {
      const [mark = ''] = /^(?:[*-]|\d+\.) /.exec(item) ?? [];
      const text = inline(item.slice(mark.length), link);
      return wrapKeepingCode(text, ' '.repeat(mark.length), PAGE_WIDTH, mark.replace('*', '-'));
    })
    .join('\n');
}

/** Indents code unless it needs the full width, as sample output does. */
function renderCode(lines: string[]): string {
  const room = PAGE_WIDTH - Math.max(...lines.map((line) => line.length));
  return lines.map((line) => `${room >= 0 && room < 4 ? '' : '    '}${line}`).join('\n');
}

/** Splits a list into items. A paragraph is a single item. */
function itemsOf(block: string[]): string[] {
  return block
    .map((line) => (/^(?:[*-]|\d+\.) /.test(line) ? `\n${line}` : ` ${line.trim()}`))
    .join('')
    .trim()
    .split('\n');
}

function cellsOf(row: string, link: Link): string[] {
  return row
    .replace(/^\| ?|\|$/g, '')
    .split('|')
    .map((cell) => inline(cell.trim(), link));
}

/** Renders a table if the last column gets at least half the width; otherwise one labeled paragraph per row. */
function renderTable([head = [], , ...rows]: string[][], style: Style): string {
  const widths = head
    .slice(0, -1)
    .map((_, column) => Math.max(...[head, ...rows].map((row) => row[column]?.length ?? 0)));
  const indent = widths.reduce((sum, width) => sum + width + 2, 0);
  const [names = '', ...lines] = [head, ...rows].map((row) => {
    const before = row.slice(0, -1).map((cell, column) => cell.padEnd((widths[column] ?? 0) + 2));
    return wrapKeepingCode(row.at(-1) ?? '', ' '.repeat(indent), PAGE_WIDTH, before.join('')).trimEnd();
  });
  // A command is never wrapped, so it may not fit beside the other columns.
  const overflows = lines.flatMap((text) => text.split('\n')).some((line) => line.length > PAGE_WIDTH);
  if (overflows || indent > PAGE_WIDTH / 2) return rows.map((row) => renderRow(head, row)).join('\n\n');
  return [style.dim(names), ...lines].join('\n');
}

function renderRow(head: string[], [first = '', ...others]: string[]): string {
  const cells = others.map((cell, index) => {
    const name = head.length > 2 && head[index + 1] ? `${head[index + 1]}: ` : '';
    return cell === '' ? '' : `\n${wrapKeepingCode(`${name}${cell}`, '    ')}`;
  });
  return `${wrapKeepingCode(first)}${cells.join('')}`;
}

/** Keeps backticks, which show where a command starts and ends. */
function inline(text: string, link: Link): string {
  return text
    .replace(
      /\[([^\]]*)\]\(([^)]*)\)/g,
      (_, linkText: string, target: string, at: number) =>
        link(target, linkText, text.slice(0, at)) ?? linkText,
    )
    .split(/(`[^`]*`)/)
    .map((part, index) =>
      index % 2 === 1 ? part : part.replaceAll(/\*\*|<\/?a\b[^>]*>/g, '').replace(/\*(\S[^*]*)\*/g, '$1'),
    )
    .join('');
}
