import { cut } from '../../../domain/text.ts';
import { linkFrom, type Topic } from '../../manual.ts';
import { oneLine, PAGE_WIDTH, plain, type Style } from '../../render/text.ts';
import { renderMarkdown } from './markdown.ts';

/** Pages whose sections are separate topics, with the label for one topic and the heading for the list. */
const kinds: Record<string, [one: string, all: string]> = {
  findings: ['finding', 'Findings: problems reported by cpr diagnose'],
  refusals: ['refusal', 'Refusals: why a recovery is refused'],
  errors: ['error', 'Errors: why a step is blocked'],
  approvals: ['approval or command', 'Refused approvals and commands'],
  commands: ['command', 'Commands'],
};

/** The title includes the kind of topic, because a finding and a refusal can share a name. */
export function renderTopic(manual: readonly Topic[], topic: Topic, style: Style): string {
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

export function renderTopics(manual: readonly Topic[], style: Style): string {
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
