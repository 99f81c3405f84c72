import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { nodeScripts, scriptHashes } from '../activities/node-scripts/scripts.ts';
import {
  approvalRefusals,
  type CommandRefusal,
  commandRefusals,
  type PauseRefusal,
  signatureRefusals,
  verificationRefusals,
} from '../domain/approvals/refusals.ts';
import { kubeletClasses } from '../domain/cluster/kubelet/classification/classes.ts';
import { findingCodes } from '../domain/diagnosis/finding.ts';
import { activityErrorTypes } from '../domain/run/error-types.ts';
import { recoveries, runbooks } from '../domain/runbooks/index.ts';
import { kubeletStrategies } from '../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { refusalReasons } from './support/refusals.ts';

function page(name: string): string {
  return readFileSync(new URL(`../docs/${name}`, import.meta.url), 'utf8');
}

function runbookPages(): string[] {
  return globSync('docs/runbooks/*.md', { cwd: root }).map((file) => readFileSync(join(root, file), 'utf8'));
}

function headingsOf(text: string): string[] {
  return [...text.matchAll(/^## (\w+)$/gm)].map((match) => match[1] ?? '');
}

/** First cells in code style: `| \`Name\` | … |`. */
function namesIn(text: string): string[] {
  return [...text.matchAll(/^\| `(\w+)` \|.*\|$/gm)].map(([, name = '']) => name);
}

function assertSame(documented: string[], existing: readonly string[]): void {
  assert.deepEqual(documented.toSorted(), [...existing].toSorted());
}

test('docs/findings.md has a section for every finding, and none for one that is gone', () => {
  assertSame(headingsOf(page('findings.md')), findingCodes);
});

test('every runbook has a page in docs/runbooks/, and no page is of one that is gone', () => {
  assertSame(
    runbookPages().map((text) => text.split('\n')[0] ?? ''),
    runbooks.map(({ name }) => `# ${name}`),
  );
});

test('the page of each recovery names all of its steps', () => {
  for (const { name, steps } of recoveries) {
    const text = runbookPages().find((each) => each.startsWith(`# ${name}\n`)) ?? '';
    for (const { id } of steps) assert.ok(text.includes(`\`${id}\``), `${name}: ${id}`);
  }
});

test('docs/refusals.md has a section for every refusal, and none for one that is gone', () => {
  assertSame(headingsOf(page('refusals.md')), refusalReasons);
});

test('the runbook’s page has the classes and the ladder as the code has them', () => {
  const text = page('runbooks/kubelet-auth-recovery.md');
  const rows = [...text.matchAll(/^\| (C\d|R\d\w?|G)\s+\| (.*?)\s*\|$/gm)].map(([, name, words]) => [
    name,
    words,
  ]);
  const several = /^C9$/;
  assert.deepEqual(
    rows.filter(([name = '']) => !several.test(name)),
    [...Object.entries(kubeletClasses), ...Object.entries(kubeletStrategies)],
  );
});

const scriptsIn = (text = '') => [...text.matchAll(/`([\w-]+\.sh)`/g)].map(([, name = '']) => name);

test('docs/node-access.md says of every node script what it may touch', () => {
  const [, table = ''] = page('node-access.md').split('## What a script may touch');
  const [listed = ''] = table.split('Each change writes');
  assertSame(
    [...listed.matchAll(/^\| (`.*?`) \|/gm)].flatMap(([, cell]) => scriptsIn(cell)),
    nodeScripts,
  );
});

test('docs/node-access.md says how the hash of every node script is made', () => {
  const [, recipe = ''] = /```bash\n([^`]*sha256sum)\n```/.exec(page('node-access.md')) ?? [];
  const cwd = new URL('../activities/node-scripts/', import.meta.url);
  for (const [name, hash] of Object.entries(scriptHashes()))
    assert.equal(
      execFileSync('bash', ['-c', `script=${name}; ${recipe}`], { cwd, encoding: 'utf8' }),
      `${hash}  -\n`,
      name,
    );
});

/** Beside those that others may meet too. The type has them all. */
const onlyOfBrakes: Record<Exclude<PauseRefusal, CommandRefusal>, true> = {
  BrakeNotOn: true,
  BrakeReleased: true,
  ValidTooLong: true,
};

test('docs/approvals.md has each refusal of a vote, a decision and a brake once, with those that it concerns, and none left over', () => {
  const votes = new Set<string>(approvalRefusals);
  const decisions = new Set<string>(commandRefusals);
  const expected = {
    'Why it did not count': [
      ...approvalRefusals.filter((name) => decisions.has(name)),
      ...signatureRefusals,
      ...verificationRefusals,
    ],
    'Why a vote did not count': approvalRefusals.filter((name) => !decisions.has(name)),
    'Why a decision did not count': commandRefusals.filter((name) => !votes.has(name)),
    'Why a pause or a resume did not count': Object.keys(onlyOfBrakes),
  };
  const sections = page('approvals.md').split(/^## /m);
  for (const [title, names] of Object.entries(expected)) {
    const section = sections.find((each) => each.startsWith(`${title}\n`)) ?? '';
    assertSame(namesIn(section), names);
  }
  assertSame(namesIn(page('approvals.md')), Object.values(expected).flat());
});

test('docs/errors.md has a section for every error type, says whether it is retried, and has none left over', () => {
  const text = page('errors.md');
  assertSame(headingsOf(text), Object.keys(activityErrorTypes));
  for (const [name, { retryable }] of Object.entries(activityErrorTypes)) {
    const [, section = ''] = text.split(`## ${name}\n`);
    const [said = ''] = section.split('\n## ');
    assert.equal(/It is retried\s+automatically\./.test(said), retryable, name);
  }
});

const root = join(import.meta.dirname, '..');
const sources = globSync('!(node_modules)/**/*.{ts,sh}', { cwd: root });
const manual = ['README.md', 'CHANGELOG.md', ...globSync('{docs,deploy}/**/*.md', { cwd: root })];

/** As GitHub makes them of the headings. */
function anchorsOf(file: string): string[] {
  const text = readFileSync(join(root, file), 'utf8');
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

for (const file of manual) {
  const text = readFileSync(join(root, file), 'utf8');

  test(`${file} links to pages and headings that exist`, () => {
    for (const [link, path = '', anchor = ''] of text.matchAll(/\]\((?!https?:)([^)#]*)#?([^)]*)\)/g)) {
      const target = path === '' ? file : join(dirname(file), path);
      assert.equal(globSync(target, { cwd: root }).length, 1, link);
      if (anchor !== '') assert.ok(anchorsOf(target).includes(anchor), link);
    }
  });

  test(`${file} names source files that exist`, () => {
    const named = text.matchAll(/[`\s]((?:[\w-]+\/)+[\w.-]+\.(?:ts|sh)|[\w-]+\.test\.ts)(?=[`\s])/g);
    for (const [, path = ''] of named)
      assert.ok(
        sources.some((source) => `/${source}`.endsWith(`/${path}`)),
        path,
      );
  });
}
