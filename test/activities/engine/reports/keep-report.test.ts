import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { saveReport } from '../../../../activities/engine/reports/keep-report.ts';
import { recoveredRun } from '../../../support/run-state.ts';

const { signal } = new AbortController();

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-reports-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function reportOf(cluster: string, runId = '01a29444-5f3c-7000-8000-000000000000') {
  const state = { ...recoveredRun(), cluster };
  return { cluster, runId, outcome: state.outcome!, state, report: `# ${cluster}\n` };
}

function git(directory: string, ...args: string[]): string {
  return execFileSync('git', ['-C', directory, ...args], { encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** The files in the latest commit. */
function files(directory: string, branch = 'HEAD'): string[] {
  return git(directory, 'ls-tree', '-r', '--name-only', branch).split('\n');
}

/** Creates a bare repository and one clone per host. */
function remote(t: TestContext, ...hosts: string[]) {
  const root = temporaryDirectory(t);
  const bare = join(root, 'bare.git');
  git(root, 'init', '--quiet', '--bare', '--initial-branch=main', bare);
  const clones = hosts.map((host) => {
    git(root, 'clone', '--quiet', bare, host);
    git(join(root, host), 'checkout', '--quiet', '-B', 'main');
    return join(root, host);
  });
  return { root, bare, clones };
}

describe('a saved report', () => {
  it('is written as Markdown and JSON, readable only by owner and group, and saving is idempotent', async (t) => {
    const directory = join(temporaryDirectory(t), 'reports');
    const kept = reportOf('prod-eu-1');
    for (const _ of [1, 2]) {
      const [md = '', json = ''] = await saveReport({ directory, git: false }, kept, signal);
      assert.match(md, /^prod-eu-1\/\d{4}-\d\d-\d\dT\d{6}Z-KubeletAuthRecovery-01a29444-5f3c\.md$/);
      assert.equal(readFileSync(join(directory, md), 'utf8'), kept.report);
      assert.deepEqual(
        JSON.parse(readFileSync(join(directory, json), 'utf8')),
        JSON.parse(JSON.stringify(kept)),
      );
      assert.equal(statSync(join(directory, md)).mode & 0o137, 0);
      assert.equal(readdirSync(join(directory, 'prod-eu-1')).length, 2);
    }
  });

  it('stays in its directory despite hostile names in the run state', async (t) => {
    const directory = join(temporaryDirectory(t), 'reports');
    const kept = reportOf('../../evil', '../../../up');
    Object.assign(kept.state, { runbook: '../../x\n', startedAt: '/etc/passwd' });
    await saveReport({ directory, git: true }, kept, signal);
    const [cluster = '', ...others] = readdirSync(directory).filter((name) => name !== '.git');
    assert.deepEqual(others, []);
    assert.equal(readdirSync(join(directory, cluster)).length, 2);
    assert.deepEqual(readdirSync(join(directory, '..')), ['reports']);
  });
});

describe('reports in Git', () => {
  it('are committed to a new repository without other files', async (t) => {
    const directory = temporaryDirectory(t);
    writeFileSync(join(directory, 'notes.txt'), 'personal notes');
    const kept = await saveReport({ directory, git: true }, reportOf('prod-eu-1'), signal);
    assert.deepEqual(files(directory), kept.toSorted());
    assert.match(
      git(directory, 'log', '--format=%s'),
      /^prod-eu-1: KubeletAuthRecovery of \d{4}-\d\d-\d\d \d\d:\d\d healed$/,
    );
    await saveReport({ directory, git: true }, reportOf('prod-eu-1'), signal);
    assert.equal(git(directory, 'rev-list', '--count', 'HEAD'), '1');
    assert.equal(git(directory, 'status', '--porcelain'), '?? notes.txt');
  });

  it('from many clusters and two hosts all reach the remote, and uncommitted work is kept', async (t) => {
    const { bare, clones } = remote(t, 'one', 'two');
    const [one = ''] = clones;
    writeFileSync(join(one, 'README'), 'a');
    git(one, 'add', 'README');
    git(one, '-c', 'user.name=anna', '-c', 'user.email=a@b', 'commit', '--quiet', '-m', 'Begin');
    writeFileSync(join(one, 'README'), 'b');
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    await Promise.all(
      names.map((name, index) => {
        const save = () =>
          saveReport(
            { directory: join(clones[index % 2] ?? '', 'reports'), git: true },
            reportOf(name),
            signal,
          );
        // A push can lose the race several times; Temporal then retries the activity.
        return save().catch(save).catch(save);
      }),
    );
    const there = files(bare, 'main').filter((name) => name.endsWith('.md'));
    assert.deepEqual(
      there.map((name) => name.split('/')[1]),
      names,
    );
    assert.equal(readFileSync(join(one, 'README'), 'utf8'), 'b');
    assert.equal(git(one, 'status', '--porcelain'), 'M README');
  });

  it('are not blocked by hooks, signing or an editor, and are pushed on retry if the remote was unavailable', async (t) => {
    const { root, bare, clones } = remote(t, 'one');
    const [directory = ''] = clones;
    for (const hook of ['pre-commit', 'commit-msg', 'pre-push', 'pre-rebase']) {
      writeFileSync(join(directory, '.git/hooks', hook), '#!/bin/sh\nexec sleep 600\n');
      chmodSync(join(directory, '.git/hooks', hook), 0o755);
    }
    git(directory, 'config', 'commit.gpgSign', 'true');
    git(directory, 'config', 'gpg.program', '/bin/false');
    git(directory, 'config', 'core.editor', 'sleep 600');
    git(directory, 'remote', 'set-url', 'origin', join(root, 'away.git'));
    await assert.rejects(
      saveReport({ directory, git: true }, reportOf('a'), signal),
      /^ApplicationFailure: git push in .*away\.git/,
    );
    git(directory, 'remote', 'set-url', 'origin', bare);
    await saveReport({ directory, git: true }, reportOf('a'), signal);
    assert.equal(files(bare, 'main').length, 2);
    assert.equal(git(bare, 'rev-list', '--count', 'main'), '1');
  });

  it('recover from a worker killed during a rebase, but leave a manual rebase alone', async (t) => {
    const { bare, clones } = remote(t, 'one', 'two');
    const [one = '', two = ''] = clones;
    const commit = (directory: string, text: string) => {
      writeFileSync(join(directory, 'README'), text);
      git(directory, 'add', 'README');
      git(directory, '-c', 'user.name=anna', '-c', 'user.email=a@b', 'commit', '--quiet', '-m', text);
    };
    commit(one, 'one');
    git(one, 'push', '--quiet', 'origin', 'main');
    commit(two, 'two');
    git(two, 'fetch', '--quiet');
    assert.throws(() => git(two, '-c', 'user.name=a', '-c', 'user.email=a@b', 'rebase', 'origin/main'));
    await assert.rejects(saveReport({ directory: two, git: true }, reportOf('a'), signal));
    assert.ok(
      readdirSync(join(two, '.git')).includes('rebase-merge'),
      'the manual rebase is still in progress',
    );
    // Mark the rebase as started by cpr.
    writeFileSync(join(two, '.git/cpr-reports.rebasing'), '');
    await assert.rejects(saveReport({ directory: two, git: true }, reportOf('a'), signal), /rebase/);
    assert.ok(!readdirSync(join(two, '.git')).includes('rebase-merge'));
    git(two, 'reset', '--quiet', '--hard', 'origin/main');
    await saveReport({ directory: two, git: true }, reportOf('a'), signal);
    assert.equal(files(bare, 'main').length, 3);
  });

  it('fail with a clear error if Git is not installed', async (t) => {
    const { PATH } = process.env;
    t.after(() => (process.env.PATH = PATH));
    process.env.PATH = '/nowhere';
    await assert.rejects(
      saveReport({ directory: temporaryDirectory(t), git: true }, reportOf('a'), signal),
      /git is not installed/,
    );
  });

  it('are refused in a repository that Git rejects, without creating a nested one', async (t) => {
    const directory = join(temporaryDirectory(t), 'reports');
    mkdirSync(join(directory, '.git'), { recursive: true });
    writeFileSync(join(directory, '.git/HEAD'), 'ref: refs/heads/main\n');
    mkdirSync(join(directory, '.git/objects'));
    mkdirSync(join(directory, '.git/refs'));
    writeFileSync(join(directory, '.git/config'), '[core]\n\trepositoryformatversion = 99\n');
    await assert.rejects(saveReport({ directory, git: true }, reportOf('a'), signal), /git rev-parse/);
  });
});
