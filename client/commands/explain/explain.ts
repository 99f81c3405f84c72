import { cut } from '../../../domain/text.ts';
import type { Declare } from '../../declare-command.ts';
import { type CommandFailure, failure } from '../../failure.ts';
import { findTopics, linkFrom, readManual, type Topic } from '../../manual.ts';
import { nearNames } from '../../render/known-names.ts';
import { oneLine, PAGE_WIDTH, plain, type Style } from '../../render/text.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { renderMarkdown } from './markdown.ts';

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

/** Pages whose sections are separate topics, with the label for one topic and the heading for the list. */
const kinds: Record<string, [one: string, all: string]> = {
  findings: ['finding', 'Findings: problems reported by cpr diagnose'],
  refusals: ['refusal', 'Refusals: why a recovery is refused'],
  errors: ['error', 'Errors: why a step is blocked'],
  approvals: ['approval or command', 'Refused approvals and commands'],
  commands: ['command', 'Commands'],
};

function unknownTopic(manual: readonly Topic[], wanted: string): CommandFailure {
  const near = nearNames(wanted, [...new Set(manual.map(({ name }) => name))]);
  const similar = near.length === 0 ? '' : `Similar topics: ${near.join(', ')}. `;
  return failure('BadUsage', {
    what: `Unknown topic: ${wanted}.`,
    next: `${similar}Run \`cpr explain\` to list all topics.`,
  });
}

/** The title includes the kind of topic, because a finding and a refusal can share a name. */
function renderTopic(manual: readonly Topic[], topic: Topic, style: Style): string {
  const { name, page, text, isPage } = topic;
  const [kind] = kinds[page] ?? [page];
  const titled = isPage ? text : `## ${name} (${kind})\n\n${text}`;
  const link = linkFrom(manual, page);
  // The target of a link within the page is already on screen.
  const isShown = (target: string) => isPage === true && target.startsWith('#');
  return renderMarkdown(
    titled,
    (target, ...rest) => (isShown(target) ? undefined : link(target, ...rest)),
    style,
  );
}

function renderTopics(manual: readonly Topic[], style: Style): string {
  const groups = Object.entries(kinds).map(([kind, [, title]]) => {
    const named = manual.filter(
      ({ page, name, isPage }) => page === kind && !isPage && /^(\w+|cpr .*)$/.test(name),
    );
    return renderGroup(title, named, style);
  });
  const pages = manual.filter(({ isPage }) => isPage);
  return [...groups, renderGroup('Pages', pages, style)].join('\n\n');
}

function renderGroup(title: string, topics: readonly Topic[], style: Style): string {
  const width = Math.max(...topics.map(({ name }) => name.length)) + 2;
  const lines = topics.map((topic) => cut(`  ${topic.name.padEnd(width)}${summaryOf(topic)}`, PAGE_WIDTH));
  return [style.bold(title), ...new Set(lines)].join('\n');
}

/** The first paragraph: the title of a page, or the description of a command. */
function summaryOf({ text }: Topic): string {
  const [firstParagraph = ''] = renderMarkdown(text, () => undefined, plain).split('\n\n');
  return oneLine(firstParagraph.replace(/^`cpr [^`]*`:? /, '').replaceAll('`', ''));
}
