import markdownIt, { type Token } from 'markdown-it';
import { invisible } from '../../../domain/text.ts';
import { Html } from './html.ts';

/** Only what `domain/pages/` writes: no HTML, links or images, whatever the text contains. */
const parser = markdownIt('zero').enable([
  'heading',
  'list',
  'table',
  'fence',
  'emphasis',
  'backticks',
  'escape',
]);

/** Renders the Markdown that reports and the Web UI use, so that every screen has the same text. */
export function markdown(text: string): Html {
  const tokens = parser.parse(
    text.replaceAll(invisible, (each) => (each === '\n' ? each : ' ')),
    {},
  );
  labelCells(tokens);
  for (const token of tokens) if (/^h[1-5]$/.test(token.tag)) token.tag = 'h3';
  return new Html(parser.renderer.render(tokens, parser.options, {}));
}

/** On a phone, a row is a block in which each cell shows its column's name. */
function labelCells(tokens: Token[]): void {
  let names: string[] = [];
  let column = 0;
  for (const [index, token] of tokens.entries()) {
    if (token.type === 'table_open') {
      names = [];
      token.attrSet('class', 'records');
    } else if (token.type === 'tr_open') column = 0;
    else if (token.type === 'th_open') names.push(tokens[index + 1]?.content ?? '');
    else if (token.type === 'td_open') token.attrSet('data-label', names[column++] ?? '');
  }
}
