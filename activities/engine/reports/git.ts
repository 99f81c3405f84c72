import { rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { exists } from '../../../lib/files.ts';
import { openLocked } from '../../../lib/locks.ts';
import { failure } from '../../common/failure.ts';
import { runBounded } from '../../connections/bounded-command.ts';

/** Enough for a slow network. A hung command is killed along with its children. */
const COMMAND_MS = 40_000;
const MAX_PUSHES = 4;

/** Disables prompts, signing and editors, because git runs unattended. A user's hooks are not for cpr's commits. */
const unattended = {
  GIT_TERMINAL_PROMPT: '0',
  SSH_ASKPASS_REQUIRE: 'never',
  GIT_EDITOR: 'true',
  LC_ALL: 'C',
};
const settings = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=false',
  'commit.gpgSign=false',
  'push.gpgSign=false',
  'gc.auto=0',
  'maintenance.auto=false',
  'rebase.autoStash=true',
  'user.name=control-plane-recovery',
  `user.email=cpr@${hostname()}`,
].flatMap((setting) => ['-c', setting]);

/** The Git repository that contains a directory. */
export interface Repository {
  /** Writes files and commits only those, while excluding other workers on this host. */
  commit(write: () => Promise<string[]>, subject: string): Promise<string[]>;
  /** Pushes the branch to its remote, if there is one, rebasing onto commits that others have pushed. */
  push(): Promise<void>;
}

/** Initializes a repository if the directory is not inside one. */
export async function openRepository(directory: string, signal: AbortSignal): Promise<Repository> {
  const git = gitIn(directory, signal);
  const find = () => git.run('rev-parse', '--absolute-git-dir');
  const found = await find().catch(async (error: Error) => {
    // Other errors, such as a repository owned by another user, must not lead to a nested repository.
    if (!error.message.includes('not a git repository')) throw error;
    await git.run('init', '--quiet');
    return find();
  });
  const gitDir = found.trim();
  // Git's own lock is not enough: it does not wait, and is left behind if the host goes down.
  const withLock = async <T>(work: () => Promise<T>) => {
    using _ = await openLocked(join(gitDir, 'cpr-reports.lock'), signal);
    await abortOwnRebase(git, gitDir);
    return await work();
  };
  return {
    commit: (write, subject) =>
      withLock(async () => {
        // Fails while a manual rebase has HEAD detached.
        await git.run('symbolic-ref', 'HEAD');
        const files = await write();
        await git.run('add', '--force', '--', ...files);
        const isNew = (await git.try('diff', '--cached', '--quiet', '--', ...files)) === undefined;
        if (isNew) await git.run('commit', '--quiet', '--only', `--message=${subject}`, '--', ...files);
        return files;
      }),
    async push() {
      const remotes = (await git.run('remote')).split('\n').filter((name) => name !== '');
      const remote = remotes.includes('origin') ? 'origin' : remotes[0];
      if (remote === undefined) return;
      // HEAD is detached while another report is being rebased, and pushing it then would leave this one out.
      const branch = (await withLock(() => git.run('symbolic-ref', '--short', 'HEAD'))).trim();
      const send = ['push', '--quiet', remote, `refs/heads/${branch}:refs/heads/${branch}`] as const;
      for (let pushes = 1; pushes < MAX_PUSHES; pushes++) {
        if ((await git.try(...send)) !== undefined) return;
        // Most likely someone else pushed first. Any other cause is reported by the final push.
        const trackingRef = `refs/remotes/${remote}/${branch}`;
        if ((await git.try('fetch', '--quiet', remote, `+refs/heads/${branch}:${trackingRef}`)) === undefined)
          break;
        await withLock(() => rebase(git, gitDir, trackingRef));
      }
      await git.run(...send);
    },
  };
}

interface Git {
  /** Returns stdout. Throws if the command fails. */
  run(...args: string[]): Promise<string>;
  /** Returns stdout, or undefined if the command fails. */
  try(...args: string[]): Promise<string | undefined>;
}

function gitIn(directory: string, signal: AbortSignal): Git {
  const call = (args: string[]) =>
    runBounded(['git', '-C', directory, ...settings, ...args], '', {
      timeoutMs: COMMAND_MS,
      stdoutBytes: 1_000_000,
      env: unattended,
      signal,
    }).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      throw failure('ReportNotKept', "git is not installed on the worker's host");
    });
  return {
    async run(...args) {
      const { code, cut, stdout, stderr } = await call(args);
      if (code === 0) return stdout;
      // A URL may contain a password.
      const errorText = stderr.trim().replaceAll(/\/\/[^/@\s]+@/g, '//');
      throw failure('ReportNotKept', `git ${args[0]} in ${directory}: ${cut ?? errorText}`);
    },
    async try(...args) {
      const { code, stdout } = await call(args);
      return code === 0 ? stdout : undefined;
    },
  };
}

/** Marks a rebase as started by cpr. A manual rebase is never touched. */
const rebaseMarker = 'cpr-reports.rebasing';

async function rebase(git: Git, gitDir: string, onto: string): Promise<void> {
  await writeFile(join(gitDir, rebaseMarker), '');
  try {
    await git.run('rebase', '--quiet', onto);
  } finally {
    await abortOwnRebase(git, gitDir);
  }
}

/** Also cleans up after a worker that was killed during a rebase. */
async function abortOwnRebase(git: Git, gitDir: string): Promise<void> {
  if (!(await exists(join(gitDir, rebaseMarker)))) return;
  // Fails harmlessly if the rebase has finished.
  await git.try('rebase', '--abort');
  await rm(join(gitDir, rebaseMarker), { force: true });
}
