import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureTemporalServer } from '../../lab/binaries/ensure.ts';
import { isAnythingLeft } from '../../lab/down.ts';
import {
  ensureCommands,
  type HostCommand,
  thisMachine,
  unsupportedHostReason,
} from '../../lab/host/requirements.ts';
import { labDown } from '../../lab/lab.ts';
import { labSettings } from '../../lab/settings.ts';
import { cacheDirectory } from '../../lib/files.ts';
import { withLock } from '../../lib/locks.ts';
import { resolveTemporalBinary } from '../../worker/local-server/binary.ts';
import { checkAll, CHECKS } from './checks.ts';
import { type ResumableContext, runLabFiles, type TestLab } from './lab-files.ts';
import { nodeTest, type TierContext } from './node-test.ts';
import { emptyResult, merge, type Result } from './result.ts';
import { filesOf, type Suite } from './suite.ts';

/** Provides what the tests of a tier need, and runs them. */
export type Runner = (suites: readonly Suite[], context: ResumableContext) => Promise<Result>;

/** Only the package's user and programs are used, not its default cluster. */
const POSTGRES: HostCommand = {
  command: 'pg_lsclusters',
  package: 'postgresql',
  why: 'for the database of a production Temporal server',
};

/** Reserved for the test runner, which takes this lab down without asking. */
const TEST_LAB = { CPR_LAB_NAME: 'npmtest', CPR_LAB_SUBNET: '10.92.0' };

export const runChecks: Runner = async (_suites, { signal }) => {
  const { failures, skipped } = await checkAll(signal);
  for (const { name, output } of failures) console.error(`${name}\n${output}\n`);
  const failed = failures.map(({ name }) => ({ name, file: 'npm run check' }));
  return { ...emptyResult(), passed: CHECKS.length - failed.length - skipped.length, failed, skipped };
};

/** One process for each suite: a process for each file takes four times as long. */
export const inParallel: Runner = async (suites, context) => {
  const options = { flags: ['--test-isolation=none'], timeoutMinutes: 4, print: console.log };
  return merge(await Promise.all(suites.map(({ files }) => nodeTest({ ...options, files }, context))));
};

/** Lets the files share what takes long to build. */
export const inOneProcess: Runner = (suites, context) =>
  nodeTest({ files: filesOf(suites), flags: ['--test-isolation=none'], timeoutMinutes: 10 }, context);

export const onTemporal: Runner = async (suites, context) => {
  const options = { files: filesOf(suites), flags: ['--test-concurrency=3'], timeoutMinutes: 10 };
  return nodeTest({ ...options, env: await temporal(context) }, context);
};

/** Where no lab can run, the tier is reported as one skip, with the reason. */
export const onLab: Runner = async (suites, context) => {
  const reason = unsupportedHostReason(thisMachine());
  if (reason) return { ...emptyResult(), skipped: [`all tests that need the lab. ${reason}`] };
  const { progress, signal } = context;
  const env = { ...(await temporal(context)), CPR_TEST_SHARE_LABS: 'yes' };
  using _ = defaultEnvironment(TEST_LAB);
  const settings = labSettings();
  const lab: TestLab = {
    async down() {
      // Without the signal, so that an interrupted run takes its lab down too.
      if (isAnythingLeft(settings)) await labDown({ progress });
    },
    test: (file) => nodeTest({ files: [file], flags: [], timeoutMinutes: 60, env }, context),
  };
  return await withLock(`tests on ${settings.name}`, { what: 'lab tests', progress, signal }, () => {
    if (settings.name !== TEST_LAB.CPR_LAB_NAME && isAnythingLeft(settings))
      throw new Error(
        `CPR_LAB_NAME names the existing lab "${settings.name}", which these tests would replace. ` +
          'Run cpr lab down first, or test on that lab with node --test FILE.',
      );
    return runLabFiles(suites, lab, context);
  });
};

/** Fails where it cannot run, because it runs only when it is named. */
export const inVirtualMachine: Runner = async (suites, context) => {
  const reason = unsupportedHostReason(thisMachine());
  if (reason) throw new Error(`The virtual machine is built like the lab's nodes. ${reason}`);
  if (process.arch !== 'x64') throw new Error('The virtual machine requires an x86-64 host.');
  return nodeTest(
    { files: filesOf(suites), flags: [], timeoutMinutes: 60, env: await temporal(context) },
    context,
  );
};

export const onProductionTemporal: Runner = async (suites, context) => {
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
    const files = filesOf(suites);
    return await nodeTest({ files, flags: ['--test-concurrency=1'], timeoutMinutes: 20, env }, context);
  } finally {
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
};

/** Finds, downloads or builds the Temporal server before the tests, so that its progress is visible. */
async function temporal({ progress, signal }: TierContext): Promise<NodeJS.ProcessEnv> {
  return {
    TEMPORAL_CLI_PATH: await resolveTemporalBinary({ progress, signal, registriesOnly: true }),
    // These tests start hundreds of processes, which would each strip the same types.
    NODE_COMPILE_CACHE: join(cacheDirectory(), 'compiled-tests'),
  };
}

/** Sets the variables that have no value, until the result is disposed of. */
function defaultEnvironment(defaults: Record<string, string>): Disposable {
  const unset = Object.keys(defaults).filter((name) => !process.env[name]);
  for (const name of unset) process.env[name] = defaults[name];
  return { [Symbol.dispose]: () => unset.forEach((name) => delete process.env[name]) };
}
