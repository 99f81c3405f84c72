import { chmod, glob, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureTemporalServer } from '../../lab/binaries/ensure.ts';
import { cacheDir } from '../../lab/host/cache.ts';
import {
  ensureCommands,
  type HostCommand,
  thisMachine,
  unsupportedHostReason,
} from '../../lab/host/requirements.ts';
import { labDown, labUp, openLab } from '../../lab/lab.ts';
import { resolveTemporalBinary } from '../../lab/temporal/binary.ts';
import { checkAll, CHECKS } from './checks.ts';
import { nodeTest, type NodeTest, retryOnce, type TierContext } from './node-test.ts';
import { emptyResult, merge, type Result } from './result.ts';

export interface Tier {
  name: string;
  description: string;
  /** Not part of `npm test`: runs only when it is named. */
  onRequest?: true;
  run(context: TierContext): Promise<Result>;
}

const root = join(import.meta.dirname, '../..');

export const BROWSER: HostCommand = {
  command: 'chromium',
  package: 'chromium',
  why: 'for the tests of the approval page and the Web UI',
};

/** Only the package's user and programs are used, not its default cluster. */
const POSTGRES: HostCommand = {
  command: 'pg_lsclusters',
  package: 'postgresql',
  why: 'for the database of a production Temporal server',
};

/** The folders of test/temporal that `npm test` runs. The tier `integrations` runs all others. */
const CORE = 'approvals|engine|runbooks';

/** The files of test/lab that the end-to-end tier also runs. */
const LAB_ESSENTIALS = 'test/lab/{crictl-contract,etcd-files,cleanup,signed-approval,web-ui}.test.ts';

/** In the order in which they run. */
export const TIERS: readonly Tier[] = [
  { name: 'check', description: 'format, lint, ShellCheck, types and unused code', run: runChecks },
  {
    name: 'fast',
    description: 'decisions, text, the command line and replay',
    run: inTwoProcesses(
      ['test/{domain,client,workflows}/**/*.test.ts'],
      [
        'test/*.test.ts',
        'test/!(domain|client|workflows|activities|temporal|installed|cluster|smoke|e2e|lab|lab-long)/**/*.test.ts',
      ],
    ),
  },
  {
    name: 'activities',
    description: 'activities against fake APIs, and node scripts in real shells on fake nodes',
    run: inTwoProcesses(
      ['test/activities/{node-scripts,kubelet*}/**/*.test.ts'],
      ['test/activities/*.test.ts', 'test/activities/!(node-scripts|kubelet*)/**/*.test.ts'],
    ),
  },
  {
    name: 'temporal',
    description: 'the runbooks on a real Temporal server, with simulated clusters',
    run: onTemporal(`test/temporal/@(${CORE})/**/*.test.ts`),
  },
  {
    name: 'smoke',
    description: 'KubeletAuthRecovery and EtcdRecovery on a real control plane',
    run: onLab((context) => eachFile('test/smoke/*.test.ts', context)),
  },
  {
    name: 'installed',
    description: 'the npm package, installed outside the checkout',
    onRequest: true,
    run: (context) =>
      nodeTest({ files: ['test/installed/**/*.test.ts'], flags: [], timeoutMinutes: 10 }, context),
  },
  {
    name: 'integrations',
    description: 'the CLI, worker, other workflows, triggers and generated inputs on a real Temporal server',
    onRequest: true,
    run: onTemporal(`test/temporal/!(${CORE})/**/*.test.ts`),
  },
  {
    name: 'e2e',
    description: 'every other runbook on a real control plane, and two recoveries on kubeadm',
    onRequest: true,
    run: onLab(async (context) =>
      merge([
        await onSharedLab([LAB_ESSENTIALS, 'test/e2e/runbooks.test.ts'], context),
        await eachFile('test/e2e/{kubeadm,quorum-restore}.test.ts', context),
      ]),
    ),
  },
  {
    name: 'lab',
    description: 'faults, interruptions and setup on a real control plane',
    onRequest: true,
    run: onLab((context) => onSharedLab(['test/lab/**/*.test.ts'], context)),
  },
  {
    name: 'lab-long',
    description: 'all runbooks and the stand-in operators, on a lab for each file',
    onRequest: true,
    run: onLab((context) => eachFile('test/lab-long/**/*.test.ts', context)),
  },
  {
    name: 'cluster',
    description: 'a production Temporal server, killed and upgraded during a run; a real Prometheus',
    onRequest: true,
    run: runCluster,
  },
];

async function runChecks({ signal }: TierContext): Promise<Result> {
  const { failures, skipped } = await checkAll(signal);
  for (const { name, output } of failures) console.error(`${name}\n${output}\n`);
  const failed = failures.map(({ name }) => ({ name, file: 'npm run check' }));
  return { ...emptyResult(), passed: CHECKS.length - failed.length - skipped.length, failed, skipped };
}

/** One process per core: a process for each file takes four times as long. */
function inTwoProcesses(...parts: string[][]): Tier['run'] {
  const options = { flags: ['--test-isolation=none'], timeoutMinutes: 4, print: console.log };
  return async (context) =>
    merge(await Promise.all(parts.map((files) => nodeTest({ ...options, files }, context))));
}

function onTemporal(files: string): Tier['run'] {
  const options = { files: [files], flags: ['--test-concurrency=3'], timeoutMinutes: 10 };
  return async (context) => nodeTest({ ...options, env: await temporal(context) }, context);
}

/** Where no lab can run, the tier is reported as one skip, with the reason. */
function onLab(run: Tier['run']): Tier['run'] {
  return async (context) => {
    const reason = unsupportedHostReason(thisMachine());
    return reason
      ? { ...emptyResult(), skipped: [`all tests that need the lab. ${reason}`] }
      : await run(context);
  };
}

/** Runs one file at a time, because two labs overload the machine. A file that fails is retried once. */
async function eachFile(
  pattern: string,
  context: TierContext,
  beforeRetry?: () => Promise<void>,
): Promise<Result> {
  const options: Omit<NodeTest, 'files'> = { flags: [], timeoutMinutes: 60, env: await temporal(context) };
  const results: Result[] = [];
  const files: string[] = [];
  for await (const file of glob(pattern, { cwd: root })) files.push(file);
  for (const file of files.toSorted()) {
    const attempt = () => nodeTest({ ...options, files: [file] }, context);
    results.push(await retryOnce(attempt, context, beforeRetry));
  }
  return merge(results);
}

/** Uses a running lab. Otherwise it starts one, replaces it before a retry, and always takes it down. */
async function onSharedLab(patterns: string[], context: TierContext): Promise<Result> {
  await ensureCommands([BROWSER], context.progress, context.signal);
  const wasRunning = (await openLab()) !== undefined;
  // Without the signal, so that an interrupted run takes its lab down too.
  const down = async () => void (wasRunning || (await labDown({ progress: context.progress })));
  const replace = async () => {
    await down();
    await labUp(context);
  };
  try {
    await labUp(context);
    const results: Result[] = [];
    for (const pattern of patterns) results.push(await eachFile(pattern, context, replace));
    return merge(results);
  } finally {
    await down();
  }
}

async function runCluster(context: TierContext): Promise<Result> {
  if (process.platform !== 'linux')
    return { ...emptyResult(), skipped: ['all of test/cluster. It requires Linux.'] };
  await ensureCommands([POSTGRES], context.progress, context.signal);
  const { server, sql } = await ensureTemporalServer(context);
  // An interrupted test does not remove its files.
  const directory = await mkdtemp(join(tmpdir(), 'cpr-test-'));
  await chmod(directory, 0o711);
  const env = {
    CPR_TEMPORAL_SERVER: server,
    CPR_TEMPORAL_SQL: sql,
    TMPDIR: directory,
    ...(await temporal(context)),
  };
  try {
    const files = ['test/cluster/**/*.test.ts'];
    return await nodeTest({ files, flags: ['--test-concurrency=1'], timeoutMinutes: 20, env }, context);
  } finally {
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Finds, downloads or builds the Temporal server before the tests, so that its progress is visible. */
async function temporal({ progress, signal }: TierContext): Promise<NodeJS.ProcessEnv> {
  return {
    TEMPORAL_CLI_PATH: await resolveTemporalBinary({ progress, signal }),
    // These tests start hundreds of processes, which would each strip the same types.
    NODE_COMPILE_CACHE: join(cacheDir(), 'compiled-tests'),
  };
}
