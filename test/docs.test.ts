import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { readRelease, releaseNames } from '../activities/shell/released.ts';
import { scriptHashes } from '../activities/shell/scripts.ts';
import {
  approvalRefusals,
  type CommandRefusal,
  commandRefusals,
  type PauseRefusal,
  signatureRefusals,
  verificationRefusals,
} from '../domain/approvals/refusals.ts';
import { kubeletClasses } from '../domain/cluster/kubelet/classification/classes.ts';
import { activityErrorTypes } from '../domain/run/error-types.ts';
import { nodeScripts } from '../domain/run/node-scripts.ts';
import { runbooks } from '../domain/runbooks/index.ts';
import { stepsByStrategy } from '../domain/runbooks/kubelet-auth-recovery/steps/index.ts';
import {
  kubeletStrategies,
  type KubeletStrategy,
} from '../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';

function page(name: string): string {
  return readFileSync(new URL(`../docs/${name}`, import.meta.url), 'utf8');
}

function runbookPages(): string[] {
  return globSync('docs/runbooks/*.md', { cwd: root }).map((file) => readFileSync(join(root, file), 'utf8'));
}

/** First cells in code style: `| \`Name\` | … |`. */
function namesIn(text: string): string[] {
  return [...text.matchAll(/^\| `(\w+)` \|.*\|$/gm)].map(([, name = '']) => name);
}

function assertSame(documented: string[], existing: readonly string[]): void {
  assert.deepEqual(documented.toSorted(), [...existing].toSorted());
}

test('every runbook has a page in docs/runbooks/, and there are no others', () => {
  assertSame(
    runbookPages().map((text) => text.split('\n')[0] ?? ''),
    runbooks.map(({ name }) => `# ${name}`),
  );
});

function kubeletRows(code: RegExp): { name: string; code: string; text: string }[] {
  return [...page('runbooks/kubelet-auth-recovery.md').matchAll(/^\| ([^|]+) \| (\w+) \| (.*) \|$/gm)]
    .map(([, name = '', stored = '', text = '']) => ({ name, code: stored, text }))
    .filter((row) => code.test(row.code));
}

test('the KubeletAuthRecovery page names every fault class', () => {
  assert.deepEqual(
    kubeletRows(/^C\d$/).map(({ code, name }) => [code, name]),
    Object.values(kubeletClasses).map(({ code, name }) => [code, name]),
  );
});

test('the KubeletAuthRecovery page lists the steps of every strategy, in order', () => {
  const rows = kubeletRows(/^(R\d\w?|G|CA)$/);
  assert.deepEqual(
    rows.map(({ code, name }) => [code, name]),
    Object.values(kubeletStrategies).map(({ code, name }) => [code, name]),
  );
  const shared = /^(backup|\w+-remediators|verify(-graduated|-platform)?|withdraw-admin|graduate|follow-up)$/;
  for (const [strategy, steps] of Object.entries(stepsByStrategy)) {
    const { code } = kubeletStrategies[strategy as KubeletStrategy];
    const listed = rows.find((row) => row.code === code)?.text.match(/[\w-]+/g) ?? ([] as string[]);
    const expected = steps.map(({ id }) => id).filter((id) => listed.includes(id) || !shared.test(id));
    assert.deepEqual(listed, expected, code);
  }
});

const scriptsIn = (text = '') => [...text.matchAll(/`([\w-]+\.sh)`/g)].map(([, name = '']) => name);

test('docs/node-access.md lists what every node script may change', () => {
  const [, table = ''] = page('node-access.md').split('## What a script may touch');
  const [listed = ''] = table.split('Each change writes');
  assertSame(
    [...listed.matchAll(/^\| (`.*?`) \|/gm)].flatMap(([, cell]) => scriptsIn(cell)),
    nodeScripts,
  );
});

const [currentRecipe, releasedRecipe] = [
  ...page('node-access.md').matchAll(/```bash\n([^`]*sha256sum)\n```/g),
].map(([, recipe]) => recipe);

function inNodeScripts(command: string): string {
  const cwd = new URL('../activities/', import.meta.url);
  return execFileSync('bash', ['-c', command], { cwd, encoding: 'utf8' });
}

test('the recipe in docs/node-access.md computes the hashes of current scripts', () => {
  for (const [name, hash] of Object.entries(scriptHashes()).filter((_, at) => at % 5 === 0))
    assert.equal(inNodeScripts(`script=${name}; ${currentRecipe}`), `${hash}  -\n`, name);
});

test('the recipe in docs/node-access.md computes the hashes of scripts from every release', () => {
  const releases = releaseNames();
  assert.notEqual(releases.length, 0);
  for (const release of releases)
    for (const [name, { sha256 }] of Object.entries(readRelease(release).scripts).filter(
      (_, at) => at % 10 === 0,
    ))
      assert.equal(
        inNodeScripts(`script=${name}; release=${release}; ${releasedRecipe}`),
        `${sha256}  -\n`,
        `${release}: ${name}`,
      );
});

/** Refusals that apply only to a pause or resume. The type keeps this list complete. */
const pauseOnlyRefusals: Record<Exclude<PauseRefusal, CommandRefusal>, true> = {
  BrakeNotOn: true,
  BrakeReleased: true,
  ValidTooLong: true,
};

test('docs/approvals.md lists each refusal of an approval, decision or pause once, in the right section', () => {
  const votes = new Set<string>(approvalRefusals);
  const decisions = new Set<string>(commandRefusals);
  const expected = {
    'Why a message did not count': [
      ...approvalRefusals.filter((name) => decisions.has(name)),
      ...signatureRefusals,
      ...verificationRefusals,
    ],
    'Why an approval did not count': approvalRefusals.filter((name) => !decisions.has(name)),
    'Why a decision did not count': commandRefusals.filter((name) => !votes.has(name)),
    'Why a pause or a resume did not count': Object.keys(pauseOnlyRefusals),
  };
  const sections = page('approvals.md').split(/^## /m);
  for (const [title, names] of Object.entries(expected)) {
    const section = sections.find((each) => each.startsWith(`${title}\n`)) ?? '';
    assertSame(namesIn(section), names);
  }
  assertSame(namesIn(page('approvals.md')), Object.values(expected).flat());
});

test('docs/errors.md states in each section whether the error is retried', () => {
  const text = page('errors.md');
  for (const [name, { retryable }] of Object.entries(activityErrorTypes)) {
    const [, section = ''] = text.split(`## ${name}\n`);
    const [body = ''] = section.split('\n## ');
    assert.equal(/It is retried\s+automatically\./.test(body), retryable, name);
  }
});

const root = join(import.meta.dirname, '..');
const sources = globSync('!(node_modules)/**/*.{ts,sh}', { cwd: root });
const manual = [
  ...globSync('*.md', { cwd: root }),
  ...globSync('{docs,deploy,workflows}/**/*.md', { cwd: root }),
];

/** The anchors that GitHub generates from the headings. */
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
