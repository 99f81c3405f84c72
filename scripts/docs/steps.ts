import { code, parseTable, requireSame, table } from './markdown.ts';

/**
 * The code decides which rows there are, their order and their titles. The other columns are written in the page, and
 * so is a title that depends on the plan.
 */
export function stepsTable(
  steps: readonly { id: string; title: unknown }[],
  current: string,
  { keepOrder = false } = {},
): string {
  const { header, rows } = parseTable(current);
  const written = rows.map(([first = '']) => /\(`([\w-]+)`\)$/.exec(first)?.[1] ?? first);
  const defined = [...new Set(steps.map(({ id }) => id))];
  requireSame(written, defined, (id) => `the row "| … (${code(id)}) | … |"`);
  const rowOf = (id: string) => {
    const [first = '', ...others] = rows[written.indexOf(id)] ?? [];
    const [title, ...variants] = new Set(steps.filter((step) => step.id === id).map((step) => step.title));
    return [typeof title === 'string' && variants.length === 0 ? `${title} (${code(id)})` : first, ...others];
  };
  return table(header, (keepOrder ? written : defined).map(rowOf));
}
