import { chmod, glob, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureTemporalServer } from '../../lab/binaries/ensure.ts';
import {
  ensureCommands,
  type HostCommand,
  thisMachine,
  unsupportedHostReason,
} from '../../lab/host/requirements.ts';
import { labDown, labUp, openLab } from '../../lab/lab.ts';
import { resolveTemporalBinary } from '../../lab/temporal/binary.ts';
import { checkAll, CHECKS } from './checks.ts';
import { add, type Counts, NONE } from './counts.ts';
import { nodeTest, type NodeTest, type TierContext, type TierResult } from './node-test.ts';

export interface Tier {
  name: string;
  sentence: string;
  /** Takes an hour or more: runs only when it is named. */
  onRequest?: true;
  /** Why this machine cannot run it, with the remedy. */
  leftOut(): string | undefined;
  /** Number of test files. */
  size(): Promise<number>;
  run(context: TierContext): Promise<TierResult>;
}

const root = join(import.meta.dirname, '../..');
const everywhere = () => undefined;

/** Tests approve in the Web UI like a person, with a browser. */
export const BROWSER: HostCommand = {
  command: 'chromium',
  package: 'chromium',
  why: 'for the tests in the Web UI',
};

/** Its user and its programs; another cluster of the package is neither used nor changed. */
const POSTGRES: HostCommand = {
  command: 'pg_lsclusters',
  package: 'postgresql',
  why: 'for the database of a production Temporal',
};

/** All files in one process: separate processes take four times as long. */
const ONE_PROCESS = ['--test-isolation=none'];
/** Two parts that run at the same time, for two cores. */
const FAST = together(
  ['test/{domain,client,workflows}/**/*.test.ts'],
  [
    'test/*.test.ts',
    'test/!(domain|client|workflows|activities|temporal|installed|cluster|lab|lab-etcd|lab-long)/**/*.test.ts',
  ],
);
/** Not for every edit: starting a shell for each script takes longer than all of the above. */
const ACTIVITIES = together(
  ['test/activities/node-scripts/**/*.test.ts'],
  ['test/activities/*.test.ts', 'test/activities/!(node-scripts)/**/*.test.ts'],
);
/** Packs and installs: npm takes half a minute. */
const INSTALLED: NodeTest = { files: ['test/installed/**/*.test.ts'], flags: [], timeoutMinutes: 10 };
const TEMPORAL: NodeTest = {
  files: ['test/temporal/**/*.test.ts'],
  flags: ['--test-concurrency=2'],
  timeoutMinutes: 10,
  secondRuns: 2,
};
/** One after the other, since there is one lab. */
const LAB: NodeTest = {
  files: ['test/lab/**/*.test.ts'],
  flags: ['--test-concurrency=1'],
  timeoutMinutes: 30,
  secondRuns: 2,
};
/** Each file makes its own lab, with the platform's operators. */
const LAB_ETCD: NodeTest = {
  files: ['test/lab-etcd/**/*.test.ts'],
  flags: ['--test-concurrency=1'],
  timeoutMinutes: 20,
  secondRuns: 1,
};
/** Each file makes its own lab, with the platform that it needs. */
const LAB_LONG: NodeTest = {
  files: ['test/lab-long/**/*.test.ts'],
  flags: ['--test-concurrency=1'],
  timeoutMinutes: 60,
};

/** Each file starts a PostgreSQL, a Temporal server and workers. */
const CLUSTER: NodeTest = {
  files: ['test/cluster/**/*.test.ts'],
  flags: ['--test-concurrency=1'],
  timeoutMinutes: 20,
};

/** From the fastest to the slowest. */
export const TIERS: readonly Tier[] = [
  {
    name: 'check',
    sentence: 'format, lint, ShellCheck, types and unused code',
    leftOut: everywhere,
    size: async () => CHECKS.length,
    run: runChecks,
  },
  {
    name: 'fast',
    sentence: 'decisions, texts, command line and replay: seconds',
    leftOut: everywhere,
    size: () => countFiles(...FAST),
    run: (context) => runTogether(FAST, context),
  },
  {
    name: 'activities',
    sentence: 'the activities against fake APIs, and their scripts in real shells on fake nodes',
    leftOut: everywhere,
    size: () => countFiles(...ACTIVITIES),
    run: (context) => runTogether(ACTIVITIES, context),
  },
  {
    name: 'installed',
    sentence: 'the npm package, installed outside the checkout',
    leftOut: everywhere,
    size: () => countFiles(INSTALLED),
    run: (context) => nodeTest(INSTALLED, context),
  },
  {
    name: 'temporal',
    sentence: 'the runbooks on a real Temporal server',
    leftOut: everywhere,
    size: () => countFiles(TEMPORAL),
    run: async (context) => nodeTest({ ...TEMPORAL, env: await temporal(context) }, context),
  },
  {
    name: 'lab',
    sentence: 'the recoveries on a real three-master control plane',
    leftOut: () => unsupportedHostReason(thisMachine()),
    size: () => countFiles(LAB),
    run: runOnLab,
  },
  {
    name: 'lab-etcd',
    sentence: 'a recovery of etcd among the stand-ins for the operators',
    leftOut: () => unsupportedHostReason(thisMachine()),
    size: () => countFiles(LAB_ETCD),
    run: async (context) => nodeTest({ ...LAB_ETCD, env: await temporal(context) }, context),
  },
  {
    name: 'lab-long',
    sentence: "the lab's stand-ins for the platform's operators, and recoveries among them",
    onRequest: true,
    leftOut: () => unsupportedHostReason(thisMachine()),
    size: () => countFiles(LAB_LONG),
    run: async (context) => nodeTest({ ...LAB_LONG, env: await temporal(context) }, context),
  },
  {
    name: 'cluster',
    sentence: 'a production Temporal, killed and upgraded under an open run; a real Prometheus',
    onRequest: true,
    leftOut: () => (process.platform === 'linux' ? undefined : 'It needs Linux.'),
    size: () => countFiles(CLUSTER),
    run: runCluster,
  },
];

async function runChecks({ signal }: TierContext): Promise<Counts> {
  const { failures, skipped } = await checkAll(signal);
  for (const { name, output } of failures) console.error(`${name}\n${output}\n`);
  for (const sentence of skipped) console.error(sentence);
  const passed = CHECKS.length - failures.length - skipped.length;
  return { passed, failed: failures.length, skipped: skipped.length };
}

function together(...parts: readonly string[][]): readonly NodeTest[] {
  return parts.map((files) => ({ files, flags: ONE_PROCESS, timeoutMinutes: 4, printAtEnd: true }));
}

async function runTogether(tests: readonly NodeTest[], context: TierContext): Promise<Counts> {
  const parts = await Promise.all(tests.map((part) => nodeTest(part, context)));
  return parts.reduce(add, NONE);
}

/** Uses a running lab; otherwise brings one up, and always takes it down again. */
async function runOnLab(context: TierContext): Promise<TierResult> {
  await ensureCommands([BROWSER], context.progress, context.signal);
  const env = await temporal(context);
  const ranBefore = (await openLab()) !== undefined;
  try {
    await labUp(context);
    const beforeSecondRun = () => (ranBefore ? Promise.resolve() : anotherLab(context));
    return await nodeTest({ ...LAB, env, beforeSecondRun }, context);
  } finally {
    // Without the signal: an interrupted run must take its lab down, too.
    if (!ranBefore) await labDown({ progress: context.progress });
  }
}

async function runCluster(context: TierContext): Promise<TierResult> {
  await ensureCommands([POSTGRES], context.progress, context.signal);
  const { server, sql } = await ensureTemporalServer(context);
  // An interrupted test does not remove its files.
  const directory = await mkdtemp(join(tmpdir(), 'cpr-test-'));
  await chmod(directory, 0o711);
  const programs = { CPR_TEMPORAL_SERVER: server, CPR_TEMPORAL_SQL: sql, ...(await temporal(context)) };
  try {
    return await nodeTest({ ...CLUSTER, env: { ...programs, TMPDIR: directory } }, context);
  } finally {
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function anotherLab({ progress, signal }: TierContext): Promise<void> {
  await labDown({ progress });
  await labUp({ progress, signal });
}

/** Finds, downloads or builds the Temporal server before the tests, so that its progress is visible. */
async function temporal({ progress, signal }: TierContext): Promise<NodeJS.ProcessEnv> {
  return { TEMPORAL_CLI_PATH: await resolveTemporalBinary({ progress, signal }) };
}

async function countFiles(...tests: readonly NodeTest[]): Promise<number> {
  const patterns = tests.flatMap(({ files }) => files);
  let count = 0;
  for await (const _ of glob(patterns, { cwd: root })) count += 1;
  return count;
}
