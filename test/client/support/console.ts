import { runCommandLine } from '../../../client/command-line.ts';
import type { Io, KnownClusters } from '../../../client/context.ts';
import { failure } from '../../../client/failure.ts';
import type { Gateway } from '../../../client/gateway.ts';
import { now } from './states.ts';

/** A terminal that records its output and replies to prompts from a list. */
export interface FakeConsole {
  io: Io;
  out: () => string;
  err: () => string;
  /** Ctrl-C. */
  interrupt: () => void;
}

export interface ConsoleOptions {
  /** Replies to prompts, in order. If omitted, the console is not interactive. */
  answers?: string[];
  env?: NodeJS.ProcessEnv;
  io?: Partial<Io>;
}

interface RunOptions extends ConsoleOptions {
  /** The allowed-signers file of each cluster that uses signed approvals. */
  allowedSigners?: Map<string, string>;
  /** Overrides for the inventory. */
  known?: Partial<KnownClusters>;
  /** Presses Ctrl-C after this many milliseconds. */
  interruptAfter?: number;
}

export function fakeConsole({ answers, env = {}, io: changes }: ConsoleOptions = {}): FakeConsole {
  const printed = { out: '', err: '' };
  const controller = new AbortController();
  const left = [...(answers ?? [])];
  const io: Io = {
    out: (text) => void (printed.out += text),
    err: (text) => void (printed.err += text),
    live: false,
    interactive: answers !== undefined,
    columns: 110,
    color: false,
    ask: async (question) => {
      printed.err += question;
      return left.shift();
    },
    askSecret: (question, signal) => io.ask(question, signal),
    key: async () => left.shift(),
    now: () => now,
    env: { CPR_USER: 'anna@bastion', ...env },
    signal: controller.signal,
    ...changes,
  };
  return {
    io,
    out: () => printed.out,
    err: () => printed.err,
    interrupt: () => controller.abort(new DOMException('Cancelled.', 'AbortError')),
  };
}

const inventory: KnownClusters = {
  path: '/etc/cpr/clusters.yaml',
  masters: new Map([
    ['lab', ['master-0', 'master-1', 'master-2']],
    ['prod-eu-1', ['cp-a', 'cp-b', 'cp-c']],
  ]),
};

export interface CommandResult {
  code: number;
  out: string;
  err: string;
}

/** Runs a command line, as a person would type it, against a fake Temporal. */
export async function cpr(
  line: string,
  gateway: Partial<Gateway> = {},
  { allowedSigners, known, interruptAfter, ...options }: RunOptions = {},
): Promise<CommandResult> {
  const console = fakeConsole(options);
  if (interruptAfter !== undefined) setTimeout(console.interrupt, interruptAfter);
  const code = await runCommandLine(words(line), console.io, {
    connect: async () => ({ ...unusedGateway(), ...gateway }),
    inventory: async () => ({ ...inventory, ...known, ...(allowedSigners ? { allowedSigners } : {}) }),
    pollMs: 1,
  });
  return { code, out: console.out(), err: console.err() };
}

function words(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '');
}

/** A gateway that fails the test on any call that the test does not stub. */
export function unusedGateway(): Gateway {
  return {
    place: { address: 'temporal.test:7233', namespace: 'default', webUi: 'http://ui.test' },
    diagnose: unexpected('diagnose'),
    gather: unexpected('gather'),
    missingWorkers: async () => ({ workflows: false, clusters: [] }),
    checks: async () => new Map(),
    latestCheckResult: unexpected('latestCheckResult'),
    healthyChecks: async () => new Map(),
    recentRuns: async () => [],
    startRecovery: unexpected('startRecovery'),
    requestHealthCheck: unexpected('requestHealthCheck'),
    notifyAlertsResolved: unexpected('notifyAlertsResolved'),
    newestRun: unexpected('newestRun'),
    runWithId: async () => undefined,
    openRuns: unexpected('openRuns'),
    runs: unexpected('runs'),
    openGuardIds: async () => [],
    retainedWorkflowIds: async () => undefined,
    state: unexpected('state'),
    storedState: async () => undefined,
    result: unexpected('result'),
    report: unexpected('report'),
    respond: unexpected('respond'),
    resolve: unexpected('resolve'),
    abort: unexpected('abort'),
    supersede: unexpected('supersede'),
    customRunbooks: async () => ({ names: [], errors: [] }),
    testNotifiers: unexpected('testNotifiers'),
    undelivered: async () => [],
    pauses: {
      read: async () => ({ state: 'off' }),
      state: unexpected('brake.state'),
      pause: unexpected('brake.pause'),
      resume: unexpected('brake.resume'),
    },
    backUp: unexpected('backUp'),
    schedule: unusedSchedule('schedule'),
    backupSchedule: {
      ...unusedSchedule('backupSchedule'),
      show: () => Promise.reject(failure('NoSchedule', { what: 'There is no such schedule.' })),
    },
    searchAttributes: { missing: async () => [], register: unexpected('searchAttributes.register') },
    isOpen: async () => false,
    doctor: {
      checkTemporal: unexpected('doctor.checkTemporal'),
      workers: unexpected('doctor.workers'),
      workersOf: unexpected('doctor.workersOf'),
      queuesOf: unexpected('doctor.queuesOf'),
      checkAccess: unexpected('doctor.checkAccess'),
    },
    close: async () => {},
  };
}

function unusedSchedule(name: string): Gateway['schedule'] {
  return {
    set: unexpected(`${name}.set`),
    show: unexpected(`${name}.show`),
    pause: unexpected(`${name}.pause`),
    resume: unexpected(`${name}.resume`),
    trigger: unexpected(`${name}.trigger`),
    remove: unexpected(`${name}.remove`),
  };
}

function unexpected(what: string): () => Promise<never> {
  return async () => {
    throw new Error(`the test did not expect ${what}`);
  };
}
