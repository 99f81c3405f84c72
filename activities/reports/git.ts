import { access, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { runBounded } from '../connections/bounded-command.ts';
import { openLocked } from '../connections/locked-database.ts';
import { failure } from '../failure.ts';

/** Longer than a slow network needs. Whatever hangs is ended, with all that it started. */
const COMMAND_MS = 40_000;
const MAX_PUSHES = 4;

/** Nobody is there to answer, to sign or to type a message; and a person's hooks are for a person's commits. */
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

/** The repository that a directory is in. */
export interface Repository {
  /** Writes files and commits exactly these. No other worker on this host commits meanwhile. */
  commit(write: () => Promise<string[]>, subject: string): Promise<void>;
  /** Sends the branch to its remote, if there is one, on top of what others have sent there. */
  push(): Promise<void>;
}

/** Makes one if the directory is in none. */
export async function openRepository(directory: string, signal: AbortSignal): Promise<Repository> {
  const git = gitIn(directory, signal);
  const find = () => git.run('rev-parse', '--absolute-git-dir');
  const found = await find().catch(async (error: Error) => {
    // Any other reason, such as a repository of somebody else, is no reason to make another one inside it.
    if (!error.message.includes('not a git repository')) throw error;
    await git.run('init', '--quiet');
    return find();
  });
  const place = found.trim();
  // Beside git's own lock, which does not wait, and stays behind if the host goes down.
  const alone = async <T>(work: () => Promise<T>) => {
    const lock = await openLocked(join(place, 'cpr-reports.lock'), signal);
    try {
      await endOwnRebase(git, place);
      return await work();
    } finally {
      lock.close();
    }
  };
  return {
    commit: (write, subject) =>
      alone(async () => {
        // There is none while a person rebases.
        await git.run('symbolic-ref', 'HEAD');
        const files = await write();
        await git.run('add', '--force', '--', ...files);
        const isNew = (await git.try('diff', '--cached', '--quiet', '--', ...files)) === undefined;
        if (isNew) await git.run('commit', '--quiet', '--only', `--message=${subject}`, '--', ...files);
      }),
    async push() {
      const remotes = (await git.run('remote')).split('\n').filter((name) => name !== '');
      const remote = remotes.includes('origin') ? 'origin' : remotes[0];
      if (remote === undefined) return;
      // HEAD is detached while another report is being rebased, and pushing it then would leave this one out.
      const branch = (await alone(() => git.run('symbolic-ref', '--short', 'HEAD'))).trim();
      const send = ['push', '--quiet', remote, `refs/heads/${branch}:refs/heads/${branch}`] as const;
      for (let pushes = 1; pushes < MAX_PUSHES; pushes++) {
        if ((await git.try(...send)) !== undefined) return;
        // Most likely others have pushed. If there is another reason, the last push says it.
        const seen = `refs/remotes/${remote}/${branch}`;
        if ((await git.try('fetch', '--quiet', remote, `+refs/heads/${branch}:${seen}`)) === undefined) break;
        await alone(() => rebase(git, place, seen));
      }
      await git.run(...send);
    },
  };
}

interface Git {
  /** What it printed. Throws if it failed. */
  run(...args: string[]): Promise<string>;
  /** Undefined if it failed. */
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
      // An address may hold a password.
      const said = stderr.trim().replaceAll(/\/\/[^/@\s]+@/g, '//');
      throw failure('ReportNotKept', `git ${args[0]} in ${directory}: ${cut ?? said}`);
    },
    async try(...args) {
      const { code, stdout } = await call(args);
      return code === 0 ? stdout : undefined;
    },
  };
}

/** Says that a rebase is ours: one that a person has begun is never touched. */
const rebasing = 'cpr-reports.rebasing';

async function rebase(git: Git, place: string, onto: string): Promise<void> {
  await writeFile(join(place, rebasing), '');
  try {
    await git.run('rebase', '--quiet', onto);
  } finally {
    await endOwnRebase(git, place);
  }
}

/** Of a worker that was killed at it, too. */
async function endOwnRebase(git: Git, place: string): Promise<void> {
  const isOurs = await access(join(place, rebasing)).then(
    () => true,
    () => false,
  );
  if (!isOurs) return;
  // Fails if it has ended.
  await git.try('rebase', '--abort');
  await rm(join(place, rebasing), { force: true });
}
