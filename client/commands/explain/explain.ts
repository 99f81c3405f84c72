import type { Declare } from '../../declare-command.ts';
import { type CommandFailure, failure } from '../../failure.ts';
import { findTopics, readManual, type Topic } from '../../manual.ts';
import { nearNames } from '../../render/known-names.ts';
import { plain, type Style } from '../../render/text.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { renderTopic, renderTopics } from './render.ts';

export const declareExplain: Declare = (parent) => {
  parent
    .command('explain')
    .summary('Explain a finding, error or command')
    .description(
      'Show the documentation for a finding, refusal, error, refused approval or command, or show an entire page. Without a topic, list all topics. Neither Temporal nor a cluster is required.',
    )
    .argument('[topic...]', 'Name of a finding, refusal, error, command or page')
    .examples(
      ['cpr explain SignerDown', 'Show what a refusal means, what to do and what to avoid'],
      ['cpr explain configuration', 'Show an entire page'],
      ['cpr explain', 'List all topics'],
    )
    .handle(async (context, words: string[]) => {
      const manual = readManual();
      const style = styleOf(context);
      if (words.length === 0) {
        const topics = manual.map(({ name, page }) => ({ topic: name, page }));
        return printResult(context, { data: { topics }, text: () => renderTopics(manual, style) });
      }
      const found = findTopics(manual, words.join(' '));
      const [first] = found;
      if (!first) throw unknownTopic(manual, words.join(' '));
      const renderWith = (painted: Style) =>
        found.map((topic) => renderTopic(manual, topic, painted)).join('\n\n');
      const data = { topic: first.name, page: first.page, text: renderWith(plain) };
      await printResult(context, { data, text: () => renderWith(style) });
    });
};

function unknownTopic(manual: readonly Topic[], wanted: string): CommandFailure {
  const near = nearNames(wanted, [...new Set(manual.map(({ name }) => name))]);
  const similar = near.length === 0 ? '' : `Similar topics: ${near.join(', ')}. `;
  return failure('BadUsage', {
    what: `Unknown topic: ${wanted}.`,
    next: `${similar}Run \`cpr explain\` to list all topics.`,
  });
}
