import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { findTopics, readManual } from '../client/manual.ts';

// Stored results, reports, alerts and deployed files keep the links and topics of the release that wrote them.

const root = join(import.meta.dirname, '..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const git = (...args: string[]) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });

const manual = readManual();
const releases = [...read('CHANGELOG.md').matchAll(/^## (\S+) \(([0-9a-f]{7,})\)$/gm)];
const product = ['.', ':!*.md', ':!test', ':!scripts'];

/** `cpr explain` falls back to tables that mention a name, which must not hide the loss of its page or section. */
function isUnknown(name: string): boolean {
  const [topic] = findTopics(manual, name);
  return !topic || !manual.includes(topic) || (topic.name === 'Stored names' && name !== topic.name);
}

/** The distinct matches in a commit. Fails if there is none, so that an outdated pattern cannot pass. */
function matchesIn(commit: string, pattern: string, paths: string[]): string[] {
  const { status, stdout, stderr } = git('grep', '-IohE', '-e', pattern, commit, '--', ...paths);
  assert.equal(status, 0, stderr || `${commit} has no match for ${pattern}`);
  return [...new Set(stdout.trimEnd().split('\n'))];
}

/** Each name must be both an anchor of the page and a topic from that page. */
function assertSections(file: string, names: string[]): void {
  const headings = new Set(read(file).match(/(?<=^##+ ).*/gm));
  const isTopic = (name: string) =>
    findTopics(manual, name).some(({ page }) => page === basename(file, '.md'));
  const missing = names.filter((name) => !headings.has(name) || !isTopic(name));
  assert.deepEqual(missing, [], `${file} needs a section for ${missing.join(', ')}`);
}

it('CHANGELOG.md names the commit of every release', () => {
  const versions = read('CHANGELOG.md').match(/(?<=^## )(?!.*unreleased)\S+/gm);
  assert.deepEqual(
    releases.map(([, version]) => version),
    versions,
  );
});

for (const [, version = '', commit = ''] of releases) {
  const skip =
    git('cat-file', '-e', commit).status !== 0 &&
    `This checkout does not have commit ${commit}. Run \`git fetch --unshallow\`.`;
  const namesAfter = (prefix: string, name: string, ...paths: string[]) =>
    matchesIn(commit, `${prefix}${name}`, paths).map((match) => match.replace(new RegExp(prefix), ''));

  describe(`the references of release ${version}`, { skip }, () => {
    it('name pages that exist', () => {
      const pages = matchesIn(commit, String.raw`(docs|deploy)/[A-Za-z/-]+\.md`, product);
      assert.deepEqual(
        pages.filter((page) => !existsSync(join(root, page))),
        [],
      );
    });

    it('lead to a section for each finding, refusal and error', () => {
      // The links are computed from the names, and each release has tested that these pages list all of them.
      for (const file of ['docs/findings.md', 'docs/refusals.md', 'docs/errors.md']) {
        const isTable = version === '0.1.0' && file === 'docs/errors.md';
        const names = isTable
          ? namesAfter('^[|] `', '[A-Za-z]+', file)
          : namesAfter('^## ', '[A-Za-z]+$', file);
        assertSections(file, names);
      }
    });

    it('lead to a topic for each refused approval', () => {
      assert.deepEqual(namesAfter('^[|] `', '[A-Z][A-Za-z]+', 'docs/approvals.md').filter(isUnknown), []);
    });

    // It had neither alerting rules nor `cpr explain`.
    if (version === '0.1.0') return;

    it('lead to a section for each alerting rule', () => {
      assertSections('docs/operation.md', namesAfter('- alert: ', '[A-Za-z]+', 'deploy/monitoring'));
    });

    it('name topics that exist', () => {
      assert.deepEqual(namesAfter('cpr explain ', '[A-Za-z][A-Za-z-]+', ...product).filter(isUnknown), []);
    });

    // Its other headings were reworded in 0.3.0, as the changelog says.
    if (version === '0.2.0') return;

    it('lead to a topic for each heading of its manual', () => {
      assert.deepEqual(namesAfter('^##+ ', '.+', 'docs', 'deploy/*/README.md').filter(isUnknown), []);
    });
  });
}

it('keeps the topics that a table row defines', () => {
  // These names have no heading, so turning their table into prose would remove them from `cpr explain`.
  const names = [
    'nodeip-configuration',
    'ovs-configuration',
    'node-valid-hostname',
    'resolvConf',
    'as-they-are',
    'survivor',
    '--way',
    '--snapshot',
    '--intact',
    '--set-back',
    '--off',
    'NOSPACE',
    'InstallerFailed',
    'OperandFailedFallback',
    'MissingStaticPodControllerDegraded',
    'signed',
    'open',
    'Object Lock',
    'snapshot_<time>.db',
    'prod-eu-1.known_hosts',
    'process_resident_memory_bytes',
    'nodejs_eventloop_lag_p99_seconds',
  ];
  assert.deepEqual(
    names.filter((name) => findTopics(manual, name).length === 0),
    [],
  );
});

it('explains a name that only a paragraph mentions', () => {
  const page = {
    name: 'etcd',
    page: 'etcd',
    isPage: true,
    text: 'First.\n\nRun `defrag` now.\n\nLast.',
  } as const;
  assert.match(findTopics([page], 'defrag')[0]!.text, /^Run `defrag` now\.\n\nSee/);
  assert.deepEqual(findTopics([page], 'now'), []);
});
