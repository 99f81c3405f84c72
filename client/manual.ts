import { globSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { root } from '../worker/version.ts';

/** A `cpr explain` topic: a page, a section, or a row in a table of refusals. */
export interface Topic {
  name: string;
  /** The page name, as accepted by `cpr explain`. */
  page: string;
  /** Markdown. */
  text: string;
  isPage?: true;
}

/** If several pages cover a name, they are shown in this order. */
const pages = [
  'docs/findings.md',
  'docs/refusals.md',
  'docs/errors.md',
  'docs/*.md',
  'docs/runbooks/*.md',
  // In a package this is under dist/.
  relative(root, join(import.meta.dirname, '../deploy/*/README.md')),
];

export function readManual(): Topic[] {
  const files = new Set(pages.flatMap((page) => globSync(page, { cwd: root }).toSorted()));
  return [...files].flatMap((file) => topicsOf(pageAt(file), readFileSync(join(root, file), 'utf8')));
}

/** A README is named after its folder. */
function pageAt(path: string): string {
  return basename(path.replace(/\/README\.md$/, ''), '.md');
}

function topicsOf(page: string, source: string): Topic[] {
  // Comments mark the generated tables.
  const text = source.replaceAll(/^<!--.*-->\n/gm, '');
  const [, title = ''] = /^# (\w+)$/m.exec(text) ?? [];
  return [
    // A runbook page is named after the runbook, not the file.
    { name: page.includes('-') && keyOf(title) === keyOf(page) ? title : page, page, text, isPage: true },
    ...sectionsOf(page, text),
    ...rowsOf(page, text),
  ];
}

/** The text under each heading, up to the next heading of the same or a higher level. */
function sectionsOf(page: string, text: string): Topic[] {
  return [...text.matchAll(/^(##+) (.*)\n/gm)].map(({ 0: heading, 1: marks = '', 2: name = '', index }) => {
    const [section = ''] = text
      .slice(index + heading.length)
      // After the title, a line that starts with a single # is a root prompt or a comment.
      .split(new RegExp(`^#{2,${marks.length}} `, 'm'));
    return { name, page, text: section.trim() };
  });
}

/** Refused approvals and commands are documented as table rows: a name and its meaning. */
function rowsOf(page: string, text: string): Topic[] {
  return text.split(/^(?=\| refusal \|)/m).flatMap((part) =>
    part.startsWith('| refusal |')
      ? [...part.matchAll(/^\| `(\w+)` \| (.*) \|$/gm)].map(([, name = '', meaning = '']) => ({
          name,
          page,
          text: meaning,
        }))
      : [],
  );
}

/**
 * Several topics can share a name, such as a finding and a refusal. A whole page comes first, because it is the guide
 * to its subject. Ignores case, spaces, a leading `cpr` or `a`, and the plural of a page's name.
 */
export function findTopics(manual: readonly Topic[], wanted: string): Topic[] {
  const named = (name: string) => manual.filter((topic) => sameKey(topic, name));
  const command = named(`cpr ${wanted}`);
  // `report` is the command, although there is a page about reports.
  const plural = command.length > 0 ? [] : named(`${wanted}s`).filter(({ isPage }) => isPage);
  const exact = [...named(wanted), ...plural].toSorted((one, other) => rankOf(one) - rankOf(other));
  const found = [exact, command, named(`a ${wanted}`)];
  const stored = manual.filter((topic) => definesStoredName(topic, wanted));
  const defined = [...found, stored, rowsAbout(manual, wanted)].find(({ length }) => length > 0);
  return defined ?? paragraphsAbout(manual, wanted);
}

const developerPages = new Set(['architecture', 'performance', 'testing']);

function rankOf({ isPage, page }: Topic): number {
  if (isPage) return 0;
  return developerPages.has(page) ? 2 : 1;
}

/** Codes, step IDs, faults and inventory keys are defined in tables. Returns each table's header and matching rows. */
function rowsAbout(manual: readonly Topic[], wanted: string): Topic[] {
  const name = wanted.toLowerCase();
  const defines = (row: string) => {
    const [, first = '', second = ''] = row.toLowerCase().split('|');
    const codes = first.split('`').filter((_, index) => index % 2 === 1);
    return (
      codes.some((code) => isSameName(code, name)) || [first, second].some((cell) => cell.trim() === name)
    );
  };
  return manual.flatMap(({ isPage, name: title, page, text }) =>
    (isPage ? (text.match(/^(?:\|.*\n)+/gm) ?? []) : []).flatMap((table) => {
      const [header = '', rule = '', ...rows] = table.trimEnd().split('\n');
      const matching = rows.filter(defines);
      const more = `See \`cpr explain ${title}\`.`;
      return matching.length === 0
        ? []
        : { name: wanted, page, text: [header, rule, ...matching, '', more].join('\n') };
    }),
  );
}

/** A name that no heading or table defines may still be explained in the text. Returns one paragraph of each page. */
function paragraphsAbout(manual: readonly Topic[], wanted: string): Topic[] {
  const code = `\`${wanted.toLowerCase()}\``;
  const mentions = (paragraph: string) =>
    !paragraph.startsWith('|') && paragraph.toLowerCase().includes(code);
  return manual.flatMap(({ isPage, name: title, page, text }) => {
    const paragraph = isPage ? text.split('\n\n').find(mentions) : undefined;
    if (paragraph === undefined) return [];
    return { name: wanted, page, text: `${paragraph.trim()}\n\nSee \`cpr explain ${title}\`.` };
  });
}

/** An inventory key matches even if it is written with more or fewer parent keys. */
function isSameName(code: string, name: string): boolean {
  return `.${code}`.endsWith(`.${name}`) || (code.includes('.') && name.endsWith(`.${code}`));
}

/** JSON output and signals use names such as `gate`, which one table explains. */
function definesStoredName({ name, text }: Topic, wanted: string): boolean {
  return name === 'Stored names' && text.toLowerCase().includes(`\`${wanted.toLowerCase()}\``);
}

function sameKey({ name, page, isPage }: Topic, wanted: string): boolean {
  const key = keyOf(wanted);
  return keyOf(name) === key || (isPage === true && keyOf(page) === key);
}

function keyOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
}

/** Replaces a link with the `cpr explain` command for its target. Web URLs are shown as is. */
export function linkFrom(manual: readonly Topic[], page: string) {
  return (target: string, linkText: string, before = ''): string | undefined => {
    if (/^https?:/.test(target)) return `${linkText} (${target})`;
    const [path = '', anchor = ''] = target.split('#');
    const on = manual.filter((topic) => topic.page === (path === '' ? page : pageAt(path)));
    const topic = on.find(({ name }) => keyOf(name) === keyOf(anchor)) ?? on.find(({ isPage }) => isPage);
    if (!topic) return undefined;
    const name = /^[\w-]+$/.test(topic.name) ? topic.name : anchor;
    const isOnlyName = linkText === path || (linkText === topic.name && /[a-z][A-Z]/.test(linkText));
    if (!isOnlyName) return `${linkText} (\`cpr explain ${name}\`)`;
    return isWithinSentence(before) ? linkText : `\`cpr explain ${name}\``;
  };
}

/**
 * Returns whether the link is part of a sentence, where a command cannot replace it. "`cpr recover` starts
 * `cpr explain EtcdSpace`" would be wrong, but "see `cpr explain EtcdSpace`" is correct.
 */
function isWithinSentence(before: string): boolean {
  return /[\w`;] $/.test(before) && !/\bsee $/i.test(before);
}
